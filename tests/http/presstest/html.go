package presstest

import (
	"iter"
	"slices"
	"strings"

	"golang.org/x/net/html"
)

// elements yields the elements below a node. Like a browser, it leaves out the content of a template.
func elements(root *html.Node) iter.Seq[*html.Node] {
	return func(yield func(*html.Node) bool) {
		for n := range root.Descendants() {
			if n.Type == html.ElementNode && !isInTemplate(n) && !yield(n) {
				return
			}
		}
	}
}

func isInTemplate(n *html.Node) bool {
	for parent := range n.Ancestors() {
		if parent.Data == "template" {
			return true
		}
	}
	return false
}

func has(n *html.Node, key string) bool {
	return slices.ContainsFunc(n.Attr, func(a html.Attribute) bool { return a.Key == key })
}

func attr(n *html.Node, key string) string { return attrOr(n, key, "") }

func attrOr(n *html.Node, key, absent string) string {
	for _, a := range n.Attr {
		if a.Key == key {
			return a.Val
		}
	}
	return absent
}

func textOf(root *html.Node) string {
	var text strings.Builder
	for n := range root.Descendants() {
		if n.Type == html.TextNode {
			text.WriteString(n.Data)
		}
	}
	return text.String()
}

// wordsOf returns the words in an element. Every tag ends a word, because pages have no white space between blocks.
func wordsOf(root *html.Node) (words []string) {
	for n := range root.Descendants() {
		if n.Type == html.TextNode {
			words = append(words, strings.Fields(n.Data)...)
		}
	}
	return words
}

// isDisabled reports whether an element, or a fieldset or a group of options around it, is disabled.
func isDisabled(n *html.Node) bool {
	for ; n != nil; n = n.Parent {
		if has(n, "disabled") {
			return true
		}
	}
	return false
}
