package attendance

import "strings"

// shortClusterDigits is how much of the cluster's id the id of a history has in release 0.1.0.
const shortClusterDigits = 4

// NamesHistory reports whether a name is the id of a history (see [ClusterID.History]), or the short form that
// clients and jobs of release 0.1.0 have stored.
func NamesHistory(name, history string) bool {
	cluster, epoch, _ := strings.Cut(history, "-")
	return name == history || (len(cluster) > shortClusterDigits && name == cluster[:shortClusterDigits]+"-"+epoch)
}
