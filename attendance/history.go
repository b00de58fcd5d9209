package attendance

import "strings"

// shortClusterDigits is how much of the cluster's id the id of a history has in release 0.1.0.
const shortClusterDigits = 4

// NamesHistory reports whether name identifies history (see [ClusterID.History]), either in full or in the short form
// that clients and jobs of release 0.1.0 stored.
func NamesHistory(name, history string) bool {
	cluster, epoch, _ := strings.Cut(history, "-")
	return name == history || (len(cluster) > shortClusterDigits && name == cluster[:shortClusterDigits]+"-"+epoch)
}
