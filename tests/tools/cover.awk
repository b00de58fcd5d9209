# Merges a coverage profile, which repeats each block for every test binary, into the file that the variable "merged"
# names. Prints the share of covered statements for each top-level package of the module in the variable "module".
NR == 1 {
	print >merged
	next
}

{
	statements[$1] = $2
	if ($3 > 0) covered[$1] = 1
}

END {
	for (block in statements) {
		print block, statements[block], (block in covered) >merged
		split(substr(block, length(module) + 2), path, "/")
		total[path[1]] += statements[block]
		if (block in covered) reached[path[1]] += statements[block]
	}

	format = "%-12s %5.1f %% of %6d statements\n"
	for (top in total) {
		printf format, top, 100 * reached[top] / total[top], total[top] | "sort"
		allTotal += total[top]
		allReached += reached[top]
	}
	close("sort")
	printf format, "total", 100 * allReached / allTotal, allTotal
}
