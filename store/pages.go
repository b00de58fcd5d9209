package store

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"

	"go.etcd.io/bbolt"
)

// This file verifies the structure of a bbolt file. bbolt has checksums only in its two meta pages, and trusts all
// other pages, so a damaged page number can send it into an endless loop. Its own Tx.Check is unsuitable: it needs one
// long transaction, and runs in a goroutine where a memory fault ends the process. The code here therefore reads the
// pages from the file itself, and checks every bound. The layout is bbolt's version 2, in the machine's byte order.
const (
	pageHeader  = 16 // id(8) flags(2) count(2) overflow(4)
	pageElement = 16 // of a leaf: flags(4) offset(4) key size(4) value size(4); of a branch: offset(4) key size(4) id(8)
	bucketValue = 16 // root page(8) sequence(8); if the root is 0, the bucket's only page follows inline

	branchPage   = 0x01
	leafPage     = 0x02
	freelistPage = 0x10
	bucketFlag   = 0x01

	// These are the offsets of three page ids in a meta page: the root, the freelist, and the end of the data.
	metaRootAt, metaFreelistAt, metaEndAt = 32, 48, 56

	firstDataPage = 2
	maxTreeDepth  = 32
)

var native = binary.NativeEndian

// pages are the pages of a file as of one transaction.
type pages struct {
	file      io.ReaderAt
	root, end uint64   // ids of the root page, and of the first page beyond the data
	free      []uint64 // ids of the free pages and of the freelist's own pages, ascending
}

// element is a row of a leaf, or a child of a branch.
type element struct {
	key, value []byte
	child      uint64 // 0 in a leaf
	flags      uint32
}

// firstPage is a writer that keeps the data of the first Write, and fails it to abort the copy. pagesOf uses it to get
// a transaction's meta page from Tx.WriteTo.
type firstPage []byte

func (p *firstPage) Write(b []byte) (int, error) {
	*p = slices.Clone(b)
	return 0, io.ErrShortWrite
}

// pagesOf returns the pages that a transaction sees.
func pagesOf(tx *bbolt.Tx, file io.ReaderAt) (*pages, error) {
	var meta firstPage
	if _, err := tx.WriteTo(&meta); len(meta) != pageSize { // bbolt shows its meta page in no other way
		return nil, fmt.Errorf("cannot read the meta page: %w", err)
	}
	return newPages(file, meta)
}

// newPages returns the pages that a meta page describes. It reads and validates their freelist.
func newPages(file io.ReaderAt, meta []byte) (*pages, error) {
	p := &pages{file: file, root: native.Uint64(meta[metaRootAt:]), end: native.Uint64(meta[metaEndAt:])}
	id := native.Uint64(meta[metaFreelistAt:])
	page, err := p.read(id)
	if err != nil {
		return nil, err
	}

	count, list := uint64(native.Uint16(page[10:])), page[pageHeader:]
	if count == math.MaxUint16 { // The count does not fit the header, so it is the first element of the list.
		count, list = native.Uint64(list), list[idLen:]
	}
	if native.Uint16(page[8:]) != freelistPage || count > uint64(len(list)/idLen) {
		return nil, fmt.Errorf("page %d is no freelist", id)
	}
	for i := range count {
		p.free = append(p.free, native.Uint64(list[i*idLen:]))
	}
	for i := range uint64(len(page) / pageSize) {
		p.free = append(p.free, id+i)
	}

	slices.Sort(p.free)
	listed := len(p.free)
	if p.free = slices.Compact(p.free); len(p.free) < listed || p.free[0] < firstDataPage || p.free[listed-1] >= p.end {
		return nil, errors.New("the freelist has a page twice, or one that does not exist")
	}
	return p, nil
}

// read returns a page that must be in use, with its overflow pages.
func (p *pages) read(id uint64) ([]byte, error) {
	if id < firstDataPage || id >= p.end {
		return nil, fmt.Errorf("page %d does not exist", id)
	}
	page := make([]byte, pageSize)
	if _, err := p.file.ReadAt(page, int64(id*pageSize)); err != nil {
		return nil, fmt.Errorf("cannot read page %d: %w", id, err)
	}
	overflow := uint64(native.Uint32(page[12:]))
	if native.Uint64(page) != id || id+overflow >= p.end {
		return nil, fmt.Errorf("page %d has a wrong header", id)
	}
	if i, _ := slices.BinarySearch(p.free, id); i < len(p.free) && p.free[i] <= id+overflow {
		return nil, fmt.Errorf("page %d is in use and free", p.free[i])
	}
	page = append(page, make([]byte, overflow*pageSize)...)
	if _, err := p.file.ReadAt(page[pageSize:], int64((id+1)*pageSize)); err != nil {
		return nil, fmt.Errorf("cannot read page %d: %w", id, err)
	}
	return page, nil
}

// elements returns the elements of a branch or leaf page. bbolt writes them in order and without gaps, which lets this
// function detect a wrong count, offset or size.
func elements(page []byte) ([]element, error) {
	if len(page) < pageHeader {
		return nil, errors.New("header is truncated")
	}
	kind, count := native.Uint16(page[8:]), uint64(native.Uint16(page[10:]))
	next := pageHeader + count*pageElement
	// A page is a leaf or a non-empty branch, and its element headers fit into it.
	if kind != leafPage && (kind != branchPage || count == 0) || next > uint64(len(page)) {
		return nil, errors.New("header is wrong")
	}

	all := make([]element, count)
	for i := range all {
		e, at := &all[i], uint64(pageHeader+i*pageElement)
		field := func(n uint64) uint64 { return uint64(native.Uint32(page[at+4*n:])) }
		offset, keySize, valueSize := field(1), field(2), field(3)
		if kind == branchPage {
			offset, keySize = field(0), field(1)
			valueSize, e.child = 0, native.Uint64(page[at+8:])
		} else {
			e.flags = uint32(field(0))
		}
		end := next + keySize + valueSize
		// The key must start where the previous element ended, and the element must end within the page.
		if at+offset != next || keySize == 0 || end > uint64(len(page)) || kind == branchPage && e.child == 0 {
			return nil, fmt.Errorf("element %d is out of place", i)
		}
		e.key, e.value = page[next:next+keySize], page[next+keySize:end]
		if i > 0 && bytes.Compare(all[i-1].key, e.key) >= 0 {
			return nil, fmt.Errorf("element %d is out of order", i)
		}
		next = end
	}
	if uint64(len(page))-next > pageSize {
		return nil, errors.New("it has more overflow pages than it needs")
	}
	return all, nil
}

// treeWalk checks a part of one tree.
type treeWalk struct {
	*pages
	from   []byte // leaves before the one with this key are skipped
	budget int    // leaves that are left to check
	next   []byte // first key of the first leaf that the budget has left out; nil at the end of the tree

	flags uint32              // the flags that every row must have
	row   func(element) error // called for each row, if not nil
}

// page checks the tree below the page id. Its first key must equal first, and all keys must be less than limit. A nil
// bound is not checked.
func (w *treeWalk) page(id uint64, first, limit []byte, depth int) error {
	page, err := w.read(id)
	if err != nil {
		return err
	}
	all, err := elements(page)
	switch {
	case err != nil:
		return fmt.Errorf("page %d: %w", id, err)
	// The tree is too deep, as in a cycle, or the page's keys are outside the bounds from its parent.
	case depth > maxTreeDepth,
		first != nil && (len(all) == 0 || !bytes.Equal(all[0].key, first)),
		limit != nil && bytes.Compare(all[len(all)-1].key, limit) >= 0:
		return fmt.Errorf("page %d does not fit its parent", id)
	case len(all) == 0 || all[0].child == 0:
		return w.leaf(all)
	}

	// The page is a branch. Check the children from w.from on, until the budget is spent.
	for i, e := range all {
		end := limit
		if i+1 < len(all) {
			end = all[i+1].key
		}
		if end != nil && bytes.Compare(end, w.from) <= 0 {
			continue
		}
		if w.budget <= 0 {
			w.next = e.key
			return nil
		}
		if err := w.page(e.child, e.key, end, depth+1); err != nil || w.next != nil {
			return err
		}
	}
	return nil
}

// leaf checks the rows of one leaf, and charges it to the budget.
func (w *treeWalk) leaf(all []element) error {
	w.budget--
	for _, e := range all {
		if e.child != 0 || e.flags != w.flags {
			return errors.New("a row has wrong flags")
		}
		if w.row != nil {
			if err := w.row(e); err != nil {
				return err
			}
		}
	}
	return nil
}

// buckets checks the root tree, which lists the buckets, and the small buckets that are stored inline in it. It returns
// the other buckets, each with its name in key and its root page in child.
func (p *pages) buckets() (trees []element, err error) {
	known := slices.Concat(firstBuckets, datedBuckets, optionalBuckets, [][]byte{bucketFiller})
	w := treeWalk{pages: p, budget: math.MaxInt, flags: bucketFlag, row: func(e element) error {
		named := func(name []byte) bool { return bytes.Equal(name, e.key) }
		if len(e.value) < bucketValue || !slices.ContainsFunc(known, named) {
			return errors.New("a bucket is unknown or truncated")
		}
		e.child = native.Uint64(e.value)
		if e.child != 0 && len(e.value) == bucketValue {
			trees = append(trees, e)
			return nil
		}
		all, err := elements(e.value[bucketValue:])
		if err != nil || e.child != 0 {
			return fmt.Errorf("bucket %s has a wrong header or page", e.key)
		}
		return new(treeWalk).leaf(all)
	}}
	err = w.page(p.root, nil, nil, 0)
	return trees, err
}

// place is a row in the order of buckets and keys. The zero value is before the first.
type place struct{ bucket, key []byte }

// check checks at most budget leaves from a place on, and the branches above them. It returns where to continue, or
// done.
func (p *pages) check(from place, budget int) (next place, done bool, err error) {
	trees, err := p.buckets()
	if err != nil {
		return from, false, err
	}
	for _, tree := range trees {
		w := treeWalk{pages: p, budget: budget}
		switch order := bytes.Compare(tree.key, from.bucket); {
		case order < 0:
			continue
		case order == 0:
			w.from = from.key
		}
		if err := w.page(tree.child, nil, nil, 0); err != nil {
			return from, false, fmt.Errorf("bucket %s: %w", tree.key, err)
		}
		if w.next != nil {
			return place{tree.key, w.next}, false, nil
		}
		budget = w.budget
	}
	return place{}, true, nil
}
