package attendance

import "strings"

// A restore of a backup begins a new history of events, in which event numbers may be used again. A client therefore
// stores a history id with its position. The id consists of 16 hexadecimal digits of the cluster id and a counter, such
// as 9f86d081884c7d65-2. Release 0.1.0 wrote the same id as 9f86-2.

// shortClusterDigits is the number of hexadecimal digits of the cluster id in a history id of release 0.1.0.
const shortClusterDigits = 4

// NamesHistory reports whether name identifies history (see [ClusterID.History]), either in full or in the short form
// that clients and jobs of release 0.1.0 stored.
func NamesHistory(name, history string) bool {
	cluster, epoch, _ := strings.Cut(history, "-")
	return name == history || (len(cluster) > shortClusterDigits && name == cluster[:shortClusterDigits]+"-"+epoch)
}
