package attendance

import "strings"

// shortClusterDigits is the number of hexadecimal digits of the cluster id in a history id of release 0.1.0.
const shortClusterDigits = 4

// NamesHistory reports whether name identifies history (see [ClusterID.History]), either in full or in the short form
// that clients and jobs of release 0.1.0 stored.
func NamesHistory(name, history string) bool {
	cluster, epoch, _ := strings.Cut(history, "-")
	return name == history || (len(cluster) > shortClusterDigits && name == cluster[:shortClusterDigits]+"-"+epoch)
}
