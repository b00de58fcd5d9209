package export

import (
	"context"
	"database/sql"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/export/report"
)

// This file creates and updates the tables in the SQL databases that hadir exports to. Each file in migrations/ is one
// version of the schema, and the table hadir_schema records the applied versions.

//go:embed migrations/*.sql
var migrations embed.FS

// migrationFiles are the migrations in order, from version 0 of the schema. Glob fails only for a
// malformed pattern.
var migrationFiles, _ = fs.Glob(migrations, "migrations/*.sql")

var newestSchema = len(migrationFiles) - 1

// migrate updates an older schema and rejects a newer one. It reads the version without the lock
// first, because the schema is nearly always up to date.
func migrate(ctx context.Context, d dialect, t Target, db *sql.DB) error {
	have, err := schemaVersion(ctx, d, db)
	switch {
	case err != nil:
		return err
	case have == newestSchema:
		// The schema is up to date unless it has the one column that no version covers; see dropNotTaken.
		if has, err := hasNotTaken(ctx, db); !has || err != nil {
			return err
		}
	case have > newestSchema:
		return schemaError(have)
	}
	longDB, err := d.open(t, true)
	if err != nil {
		return err
	}
	defer longDB.Close()
	release, err := d.lock(ctx, longDB)
	if err != nil {
		return err
	}
	defer release()
	if err := runMigrations(ctx, d, t.Kind, longDB); err != nil {
		return err
	}
	return dropNotTaken(ctx, t.Kind, longDB)
}

// dropNotTaken converts the table attendance_days of releases 0.4.0 to 0.8.0, which store an unknown code as "absent"
// with not_taken = 1. The column is dropped, so that a query which subtracts it from the absences fails instead of
// returning too few.
//
// This step has no schema version, because 0.8.0 must be able to take the database over again, as the leader of a
// rolling upgrade or after a rollback. That release then adds the column, and recomputes all days.
func dropNotTaken(ctx context.Context, kind report.Kind, db *sql.DB) error {
	if has, err := hasNotTaken(ctx, db); !has || err != nil {
		return err
	}

	// MySQL commits before a schema change, so the rows must be consistent while the column still exists.
	const convert = `UPDATE attendance_days SET code = 'unknown', not_taken = 0 WHERE not_taken = 1`
	// Without the pragma, SQLite refuses to drop a column that a user's view reads. That would stop the whole export.
	const drop = "-- +sqlite PRAGMA legacy_alter_table = ON;\nALTER TABLE attendance_days DROP COLUMN not_taken"
	return inTransaction(ctx, db, func(tx *sql.Tx) error {
		if _, err := tx.ExecContext(ctx, convert); err != nil {
			return err
		}
		_, err := tx.ExecContext(ctx, render(drop, kind))
		return err
	})
}

// hasNotTaken reports whether the table attendance_days has the column not_taken.
func hasNotTaken(ctx context.Context, db *sql.DB) (bool, error) {
	rows, err := db.QueryContext(ctx, `SELECT * FROM attendance_days WHERE 1 = 0`)
	if err != nil {
		return false, err
	}
	defer rows.Close()

	columns, err := rows.Columns()
	if err != nil {
		return false, err
	}
	return slices.Contains(columns, "not_taken"), rows.Err()
}

func schemaError(have int) error {
	return stopErrorf(report.Schema, "target has schema version %d, but this binary supports only %d",
		have, newestSchema)
}

// runMigrations applies the missing migrations. MySQL commits after each schema change, so a crash may leave a
// migration applied without its version recorded. That migration then runs again.
func runMigrations(ctx context.Context, d dialect, kind report.Kind, db *sql.DB) error {
	have, err := schemaVersion(ctx, d, db) // another node may have migrated meanwhile
	if err != nil {
		return err
	}
	for version := have + 1; version <= newestSchema; version++ {
		migration, err := migrations.ReadFile(migrationFiles[version])
		if err != nil {
			return err
		}
		err = inTransaction(ctx, db, func(tx *sql.Tx) error {
			if _, err := tx.ExecContext(ctx, render(string(migration), kind)); err != nil {
				return err
			}
			_, err := tx.ExecContext(ctx, `INSERT INTO hadir_schema (version_id, is_applied) VALUES (?, 1)`, version)
			return err
		})
		if err != nil {
			return fmt.Errorf("migration %d: %w", version, err)
		}
	}
	return nil
}

// schemaVersion returns the version of the schema, or -1 if its version table is missing or empty.
func schemaVersion(ctx context.Context, d dialect, db *sql.DB) (version int, err error) {
	err = db.QueryRowContext(ctx, `SELECT COALESCE(MAX(version_id), -1) FROM hadir_schema WHERE is_applied = 1`).Scan(&version)
	if c, reason := d.classify(err); c == stopsTarget && reason == report.Drift {
		return -1, nil // no version table yet
	}
	return version, err
}

var dialectLine = regexp.MustCompile(`(?m)^ *-- \+(mysql|sqlite) .*\n`)

// render returns a migration for one kind of database: a line that begins with "-- +mysql " or
// "-- +sqlite " is SQL for that kind alone.
func render(migration string, kind report.Kind) string {
	own := strings.ReplaceAll(migration, "-- +"+string(kind)+" ", "")
	return dialectLine.ReplaceAllString(own, "")
}

// checkColumns returns an error if a table or column is missing, before a batch fails on it.
func checkColumns(ctx context.Context, db *sql.DB) error {
	for _, t := range tables {
		rows, err := db.QueryContext(ctx, t.selectSQL()+` WHERE 1 = 0`)
		if err != nil {
			return fmt.Errorf("table %s: %w", t.name, err)
		}
		if err := errors.Join(rows.Close(), rows.Err()); err != nil {
			return err
		}
	}
	return nil
}
