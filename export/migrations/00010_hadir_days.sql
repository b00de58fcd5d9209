CREATE TABLE IF NOT EXISTS hadir_days (
    id      INT         NOT NULL PRIMARY KEY,
    cluster VARCHAR(32) NOT NULL,
    epoch   BIGINT      NOT NULL,
    seq     BIGINT      NOT NULL,
    dropped BIGINT      NOT NULL,
    through DATE        NOT NULL
)
-- +mysql ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_unicode_ci
;
