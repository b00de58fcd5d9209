package export

import (
	"context"
	"database/sql"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"regexp"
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
		// The schema is complete if it also has the one column that no version covers; see addNotTaken.
		if has, err := hasNotTaken(ctx, d, db); has || err != nil {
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
	return addNotTaken(ctx, d, longDB)
}

// addNotTaken adds the column attendance_days.not_taken if it is missing. The column flags a session in which a class's
// attendance was not taken.
//
// This step has no schema version: databases of version 10 exist with the column and, from release 0.3.0 or earlier,
// without it.
func addNotTaken(ctx context.Context, d dialect, db *sql.DB) error {
	if has, err := hasNotTaken(ctx, d, db); has || err != nil {
		return err
	}

	// Deleting the cursor recomputes all days. That is also needed if a user has dropped the column.
	if _, err := db.ExecContext(ctx, `DELETE FROM hadir_days`); err != nil {
		return err
	}
	_, err := db.ExecContext(ctx, `ALTER TABLE attendance_days ADD COLUMN not_taken TINYINT NOT NULL DEFAULT 0`)
	return err
}

// hasNotTaken reports whether the column exists. A query for a missing column fails with the reason report.Drift.
func hasNotTaken(ctx context.Context, d dialect, db *sql.DB) (bool, error) {
	var n int
	err := db.QueryRowContext(ctx, `SELECT COUNT(not_taken) FROM attendance_days WHERE 1 = 0`).Scan(&n)
	if c, reason := d.classify(err); c == stopsTarget && reason == report.Drift {
		return false, nil
	}
	return err == nil, err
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
