package ui

// These names are for the external tests, which can import the views of the pages.

const MainScript = mainScript

var MustLoad, MustLoadWith = mustLoad, mustLoadWith
