CREATE TABLE IF NOT EXISTS attendance_days (
    user_id      BIGINT      NOT NULL,
    date         DATE        NOT NULL,
    session      TINYINT     NOT NULL,
    code         VARCHAR(16) NOT NULL,
    late_minutes INT         NOT NULL,
    as_of_seq    BIGINT      NOT NULL,
    -- +mysql KEY attendance_days_user (user_id, date),
    PRIMARY KEY (date, user_id, session)
)
-- +mysql ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_unicode_ci
;
-- +sqlite CREATE INDEX IF NOT EXISTS attendance_days_user ON attendance_days (user_id, date);
