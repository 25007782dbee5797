/** The tables shared by all folders in a database. Append only. */
export const schema = `
BEGIN;
SELECT pg_advisory_xact_lock(hashtext('quorate schema'));
CREATE SCHEMA IF NOT EXISTS quorate;
-- taken_by: the move that brought it back to SQLite; is_behind: a copy was seen that has more
CREATE TABLE IF NOT EXISTS quorate.folder (
  id uuid PRIMARY KEY, lock serial, name text UNIQUE, taken_by uuid, is_behind boolean NOT NULL DEFAULT false
);
-- one for each database file; leader: the session that may write; a copy from before the horizon reads everything again
CREATE TABLE IF NOT EXISTS quorate.store (
  id serial PRIMARY KEY, folder uuid NOT NULL REFERENCES quorate.folder, file text NOT NULL, leader uuid,
  version bigint NOT NULL DEFAULT 0, stamp uuid, horizon bigint, layout text, counters text, UNIQUE (folder, file)
);
-- the last commit of each session that ever wrote: a copy with a later one has what this database lost
CREATE TABLE IF NOT EXISTS quorate.writer (
  store integer REFERENCES quorate.store ON DELETE CASCADE, version bigint NOT NULL, stamp uuid, PRIMARY KEY (store, stamp)
);
-- version: of the last change; body: null once deleted
CREATE TABLE IF NOT EXISTS quorate.row (
  store integer, tbl text COLLATE "C", key text COLLATE "C", version bigint NOT NULL, body text, PRIMARY KEY (store, tbl, key)
);
CREATE INDEX IF NOT EXISTS row_by_version ON quorate.row (store, version);
CREATE TABLE IF NOT EXISTS quorate.block (folder uuid, name text, bytes bytea NOT NULL, PRIMARY KEY (folder, name));
COMMIT;`;
