// Package items provides typed access to small replicated values ([attendance.Item]), and encrypts secret values.
//
//	var letterhead = items.Plain[Letterhead]("letterhead")
//
// [Of.Get] reads the value, and [Of.Put] returns the command that stores one. [Of.Update] reads, changes and stores the
// value, and retries if a concurrent change intervenes. Every change adds an audit event with the item's name but not
// its value, so items are unsuitable for frequently changing data.
package items

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// ErrChanged means that the item has another version than the command expected.
var ErrChanged = errors.New("item was changed by another request")

// Of is an item whose value has the type T. A []byte is stored as it is, any other type as JSON.
type Of[T any] struct {
	name     string
	isSecret bool
	keys     Keys
}

// Plain returns the item with a name.
func Plain[T any](name string) Of[T] { return Of[T]{name: name} }

// Secret returns an item whose value is encrypted (sealed) in the log, the state and backups. The nodes purge its
// former values from their files, as they do with the data of an erased user.
func Secret[T any](name string, keys Keys) Of[T] {
	return Of[T]{name: attendance.SecretPrefix + name, isSecret: true, keys: keys}
}

// Name returns the stored name.
func (o Of[T]) Name() string { return o.name }

// Get returns the value and its version; both are zero if the item does not exist. With ErrSealed it also returns the
// version, so that the caller can replace the value.
func (o Of[T]) Get(tx *store.ReadTx) (value T, version uint64, err error) {
	item, err := tx.Item(o.name)
	if err != nil || item.Version == 0 {
		return value, 0, err
	}
	if o.isSecret {
		if item.Value, _, err = o.keys.open(item); err != nil {
			return value, item.Version, err
		}
	}
	if raw, ok := any(&value).(*[]byte); ok {
		*raw = item.Value
	} else if err := json.Unmarshal(item.Value, &value); err != nil {
		return value, item.Version, fmt.Errorf("cannot decode item %s: %w", o.name, err)
	}
	return value, item.Version, nil
}

// Put returns the command that sets the value. The same value yields the same command, also for a secret.
func (o Of[T]) Put(value T) (put attendance.PutItem, err error) {
	raw, ok := any(value).([]byte)
	if !ok {
		if raw, err = json.Marshal(value); err != nil {
			return put, fmt.Errorf("cannot encode item %s: %w", o.name, err)
		}
	}
	if o.isSecret {
		if raw, err = o.keys.seal(o.name, raw); err != nil {
			return put, err
		}
	}
	return attendance.PutItem{Name: o.name, Value: raw}, nil
}

// Delete returns the command that deletes the item.
func (o Of[T]) Delete() attendance.PutItem { return attendance.PutItem{Name: o.name} }

// Read is like [Of.Get], but reads with strong consistency: it sees every change that was decided before the call.
func (o Of[T]) Read(ctx context.Context, w Writer) (value T, version uint64, err error) {
	err = w.View(ctx, func(tx *store.ReadTx) (err error) {
		value, version, err = o.Get(tx)
		return err
	})
	return value, version, err
}

// Update reads the value, changes it and stores it. If another change comes first, it starts again, so change may run
// several times. An error of change ends it, and nothing is stored.
func (o Of[T]) Update(ctx context.Context, w Writer, change func(*T) error) error {
	for {
		value, version, err := o.Read(ctx, w)
		if err != nil {
			return err
		}
		if err := change(&value); err != nil {
			return err
		}
		put, err := o.Put(value)
		if err != nil {
			return err
		}
		if _, err := w.Write(ctx, put.IfVersion(version)); !errors.Is(err, ErrChanged) {
			return err
		}
	}
}
