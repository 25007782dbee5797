/** The tables of all folders that a database holds. Never changed, only added to. */
export const schema = `
BEGIN;
SELECT pg_advisory_xact_lock(hashtext('quorate schema'));
CREATE SCHEMA IF NOT EXISTS quorate;
-- taken_by: the move that brought it back to SQLite
CREATE TABLE IF NOT EXISTS quorate.folder (
  id uuid PRIMARY KEY, lock serial, name text UNIQUE, taken_by uuid
);
-- one for each database file; leader: the session that may write
CREATE TABLE IF NOT EXISTS quorate.store (
  id serial PRIMARY KEY, folder uuid NOT NULL REFERENCES quorate.folder, file text NOT NULL, leader uuid,
  version bigint NOT NULL DEFAULT 0, stamp uuid, layout text, counters text, UNIQUE (folder, file)
);
-- the commits from which a copy can catch up; one that is further behind reads everything
CREATE TABLE IF NOT EXISTS quorate.commit (
  store integer, version bigint, stamp uuid NOT NULL, PRIMARY KEY (store, version)
);
-- version: of the last change; body: null once deleted
CREATE TABLE IF NOT EXISTS quorate.row (
  store integer, tbl text COLLATE "C", key text COLLATE "C", version bigint NOT NULL, body text, PRIMARY KEY (store, tbl, key)
);
CREATE INDEX IF NOT EXISTS row_by_version ON quorate.row (store, version);
CREATE TABLE IF NOT EXISTS quorate.block (folder uuid, name text, bytes bytea NOT NULL, PRIMARY KEY (folder, name));
COMMIT;`;
