/** The SQL condition for a record that is neither a copy nor removed. */
export const IS_LIVE = "copy_of IS NULL AND leaf IS NOT '0'";

// These write parts of a migration, so they must not change.
const tally = (name: string, amount: string): string =>
  `INSERT INTO tally VALUES (${name}, ${amount}) ON CONFLICT DO UPDATE SET n = n + excluded.n;`;

const tallySubject = (row: "old" | "new", sign: 1 | -1): string =>
  tally("'subjects'", `${sign} * (${row}.near_tag IS NOT NULL)`) +
  tally("'enrolled'", `${sign} * (coalesce(${row}.key_tag, ${row}.hosted_tag) IS NOT NULL)`);

function tallyRecord(row: "old" | "new", sign: 1 | -1): string {
  const key = `${row}.dataset_id, coalesce(${row}.confirmed_at, 0), coalesce(${row}.valid_until, 0), ${row}.is_derived`;
  const add = `INSERT INTO record_tally SELECT ${key}, ${sign} WHERE ${row}.copy_of IS NULL AND ${row}.leaf IS NOT '0'
    ON CONFLICT DO UPDATE SET n = n + excluded.n;`;
  const prune = `DELETE FROM record_tally WHERE (dataset_id, confirmed_at, valid_until, is_derived) = (${key}) AND n = 0;`;
  return sign === 1 ? add : add + prune;
}

/** Schema migrations, in order. Append only. */
export const migrations: readonly string[] = [
  `
CREATE TABLE meta (name TEXT PRIMARY KEY, value BLOB NOT NULL) STRICT, WITHOUT ROWID;

CREATE TABLE dataset (
  id INTEGER PRIMARY KEY, dataset TEXT NOT NULL UNIQUE, definition TEXT NOT NULL, size INTEGER NOT NULL DEFAULT 0
) STRICT;

-- body: reference, person, keys
CREATE TABLE subject (
  id INTEGER PRIMARY KEY, reference_tag BLOB NOT NULL UNIQUE, key_tag BLOB UNIQUE, body BLOB NOT NULL
) STRICT;
CREATE TABLE enrolment_code (
  tag BLOB PRIMARY KEY, subject_id INTEGER NOT NULL REFERENCES subject, expiry INTEGER NOT NULL,
  failures INTEGER NOT NULL DEFAULT 0
) STRICT, WITHOUT ROWID;
CREATE INDEX enrolment_code_by_subject ON enrolment_code (subject_id);

-- leaf: what the place shall hold; placed: what it holds since the last publication that was made; '0' is empty
CREATE TABLE record (
  id INTEGER PRIMARY KEY, dataset_id INTEGER NOT NULL REFERENCES dataset, subject_id INTEGER NOT NULL REFERENCES subject,
  body BLOB NOT NULL, leaf TEXT, slot INTEGER, placed TEXT
) STRICT;
CREATE INDEX record_by_subject ON record (subject_id, dataset_id);
CREATE UNIQUE INDEX record_by_slot ON record (dataset_id, slot) WHERE slot IS NOT NULL;
CREATE INDEX record_pending ON record (dataset_id) WHERE leaf IS NOT placed;
CREATE INDEX record_by_leaf ON record (leaf);

CREATE TABLE staged (line INTEGER PRIMARY KEY, body BLOB NOT NULL) STRICT;

CREATE TABLE publication (
  id INTEGER PRIMARY KEY, dataset_id INTEGER NOT NULL REFERENCES dataset, root TEXT NOT NULL, made_at INTEGER NOT NULL,
  changes INTEGER NOT NULL, outbox_key TEXT NOT NULL, published_at INTEGER, superseded_at INTEGER,
  revoked INTEGER NOT NULL DEFAULT 0
) STRICT;
CREATE INDEX publication_by_root ON publication (dataset_id, root);
CREATE TABLE leaf_change (
  publication_id INTEGER NOT NULL REFERENCES publication, slot INTEGER NOT NULL, before TEXT NOT NULL, after TEXT NOT NULL,
  PRIMARY KEY (publication_id, slot)
) STRICT, WITHOUT ROWID;

CREATE TABLE one_time_key (
  public TEXT PRIMARY KEY, dataset_id INTEGER NOT NULL REFERENCES dataset, asker TEXT NOT NULL, private BLOB NOT NULL,
  expiry INTEGER NOT NULL, source TEXT NOT NULL
) STRICT, WITHOUT ROWID;
CREATE INDEX one_time_key_by_expiry ON one_time_key (expiry);

-- key: the question's own, sealed; body: everything about the question, sealed under it; both null once erased
CREATE TABLE question (
  id INTEGER PRIMARY KEY, quote_id TEXT NOT NULL UNIQUE, query TEXT NOT NULL UNIQUE, encryption_key TEXT NOT NULL UNIQUE,
  sealed_hash TEXT NOT NULL, dataset_id INTEGER NOT NULL REFERENCES dataset, asker TEXT NOT NULL, verifier TEXT NOT NULL,
  quote TEXT NOT NULL, signature TEXT NOT NULL, status TEXT NOT NULL, key BLOB, body BLOB, deadline INTEGER,
  proof TEXT, outbox_key TEXT, failures INTEGER NOT NULL DEFAULT 0, retry_at INTEGER NOT NULL DEFAULT 0
) STRICT;
CREATE INDEX question_by_status ON question (status);
CREATE INDEX question_by_asker ON question (asker, status);

-- uses of budgets; lane: subject, topic and period
CREATE TABLE use (
  lane BLOB NOT NULL, i INTEGER NOT NULL, question_id INTEGER REFERENCES question, PRIMARY KEY (lane, i)
) STRICT, WITHOUT ROWID;
CREATE INDEX use_by_question ON use (question_id);

CREATE TABLE audit (
  id INTEGER PRIMARY KEY, question_id INTEGER UNIQUE REFERENCES question, subject_id INTEGER NOT NULL REFERENCES subject,
  leaf TEXT NOT NULL, query TEXT NOT NULL, asker TEXT NOT NULL, consent_hash TEXT NOT NULL, outcome TEXT NOT NULL,
  reason TEXT, quoted_at INTEGER NOT NULL, asked_at INTEGER, ended_at INTEGER
) STRICT;
CREATE INDEX audit_by_subject ON audit (subject_id, id);
CREATE INDEX audit_by_asker ON audit (asker, quoted_at);

-- followed and not yet final
CREATE TABLE chain_block (number INTEGER PRIMARY KEY, timestamp INTEGER NOT NULL) STRICT;
CREATE TABLE chain_event (
  block INTEGER NOT NULL, log_index INTEGER NOT NULL, body TEXT NOT NULL, PRIMARY KEY (block, log_index)
) STRICT, WITHOUT ROWID;
`,
  `
-- tags of all keys that a subject ever brought, public and nullifier keys: what was one subject's is never another's
CREATE TABLE held_key (
  tag BLOB NOT NULL, subject_id INTEGER NOT NULL REFERENCES subject, PRIMARY KEY (tag, subject_id)
) STRICT, WITHOUT ROWID;
CREATE INDEX held_key_by_subject ON held_key (subject_id);

-- a used code is kept, so that whoever lost the reply learns whose it was
ALTER TABLE enrolment_code ADD COLUMN used INTEGER NOT NULL DEFAULT 0;

-- tag of the nullifier that an index gives: the chain takes each once, whoever's record it is of
ALTER TABLE use ADD COLUMN nullifier BLOB;
CREATE UNIQUE INDEX use_by_nullifier ON use (nullifier) WHERE nullifier IS NOT NULL;

-- of the quote
ALTER TABLE question ADD COLUMN expiry INTEGER;
ALTER TABLE question ADD COLUMN token TEXT;
ALTER TABLE question ADD COLUMN bond TEXT;
CREATE INDEX question_bonds ON question (status, token, bond);
CREATE INDEX question_expiries ON question (status, expiry);
`,
  `
DROP INDEX one_time_key_by_expiry;
CREATE INDEX one_time_key_holders ON one_time_key (expiry, asker, source);
CREATE INDEX audit_by_query ON audit (query);
`,
  `
-- tag of the reference as people mistype it, without hyphens and leading zeros
ALTER TABLE subject ADD COLUMN near_tag BLOB;
CREATE INDEX subject_by_near_tag ON subject (near_tag);
`,
  `
-- tag of the hosted key, once the subject has used the consent page
ALTER TABLE subject ADD COLUMN hosted_tag BLOB;
CREATE UNIQUE INDEX subject_by_hosted_tag ON subject (hosted_tag) WHERE hosted_tag IS NOT NULL;

-- a copy holds a record's leaf for the hosted key
ALTER TABLE record ADD COLUMN copy_of INTEGER;
CREATE UNIQUE INDEX record_by_original ON record (copy_of) WHERE copy_of IS NOT NULL;

-- decisions on the consent page; body is null for a decline
CREATE TABLE reply (
  tag TEXT PRIMARY KEY, deadline INTEGER NOT NULL, sent INTEGER NOT NULL, body BLOB
) STRICT, WITHOUT ROWID;
CREATE INDEX reply_by_deadline ON reply (deadline);
CREATE INDEX reply_unsent ON reply (sent) WHERE sent = 0;
`,
  `
-- tags of the identity hash, and of birth date and number; both find a person's other references
ALTER TABLE subject ADD COLUMN person_tag BLOB;
ALTER TABLE subject ADD COLUMN number_tag BLOB;
CREATE INDEX subject_by_person_tag ON subject (person_tag);
CREATE INDEX subject_by_number_tag ON subject (number_tag);

-- body: asker, statement and record
CREATE TABLE history (
  id INTEGER PRIMARY KEY, query TEXT NOT NULL UNIQUE, subject_id INTEGER NOT NULL REFERENCES subject,
  at INTEGER NOT NULL, body BLOB NOT NULL
) STRICT;
CREATE INDEX history_by_subject ON history (subject_id);
CREATE INDEX history_by_time ON history (at);
`,
  `
-- confirmed_at: when an import last listed it, or 0 if unknown; valid_until: as in the body, to count without decrypting
ALTER TABLE record ADD COLUMN confirmed_at INTEGER;
ALTER TABLE record ADD COLUMN valid_until INTEGER;
CREATE INDEX record_by_age ON record (confirmed_at, valid_until, dataset_id) WHERE copy_of IS NULL AND leaf IS NOT '0';

-- people who still get answers, although the last import of a topic had no value for them
CREATE TABLE missing (
  dataset_id INTEGER NOT NULL REFERENCES dataset, topic TEXT NOT NULL, people INTEGER NOT NULL,
  PRIMARY KEY (dataset_id, topic)
) STRICT, WITHOUT ROWID;
`,
  `
-- hash: of the consent; body: its sign-in, asker and statement
CREATE TABLE consent_log (
  id INTEGER PRIMARY KEY, hash TEXT NOT NULL UNIQUE, query TEXT NOT NULL,
  subject_id INTEGER NOT NULL REFERENCES subject, at INTEGER NOT NULL, body BLOB NOT NULL
) STRICT;
CREATE INDEX consent_log_by_subject ON consent_log (subject_id);
`,
  `
-- body: portable tags of an erased person; erasure_tag has the same tags under the current key
CREATE TABLE erasure (id TEXT PRIMARY KEY, body BLOB NOT NULL) STRICT;
CREATE TABLE erasure_tag (tag BLOB PRIMARY KEY) STRICT, WITHOUT ROWID;

-- tag: shared by the views that make one entry; body: their sign-in, asker and statement
CREATE TABLE view_log (
  id INTEGER PRIMARY KEY, tag BLOB NOT NULL UNIQUE, subject_id INTEGER NOT NULL REFERENCES subject,
  at INTEGER NOT NULL, last_at INTEGER NOT NULL, body BLOB NOT NULL
) STRICT;
CREATE INDEX view_log_by_subject ON view_log (subject_id);
`,
  `
-- people who had records without a source, and have none left
CREATE TABLE former (
  subject_id INTEGER NOT NULL REFERENCES subject, dataset_id INTEGER NOT NULL REFERENCES dataset,
  PRIMARY KEY (subject_id, dataset_id)
) STRICT, WITHOUT ROWID;
INSERT INTO former SELECT subject_id, dataset_id FROM record WHERE copy_of IS NULL AND length(body) > 0
  GROUP BY subject_id, dataset_id HAVING sum(leaf IS NOT '0') = 0;

-- IDs are reused, so a copy must not outlast its link to a deleted record
CREATE TRIGGER record_detaches_copy AFTER DELETE ON record BEGIN
  UPDATE record SET copy_of = -id WHERE copy_of = old.id;
END;
DELETE FROM record WHERE leaf = '0' AND coalesce(placed, '0') = '0';

-- is_derived: computed from the person's career
ALTER TABLE record ADD COLUMN is_derived INTEGER NOT NULL DEFAULT 0;

-- counts that a scrape reads, so that it needn't scan the tables
CREATE TABLE record_tally (
  dataset_id INTEGER NOT NULL, confirmed_at INTEGER NOT NULL, valid_until INTEGER NOT NULL, is_derived INTEGER NOT NULL,
  n INTEGER NOT NULL, PRIMARY KEY (dataset_id, confirmed_at, valid_until, is_derived)
) STRICT, WITHOUT ROWID;
INSERT INTO record_tally SELECT dataset_id, coalesce(confirmed_at, 0), coalesce(valid_until, 0), 0, count(*) FROM record
  WHERE ${IS_LIVE} GROUP BY 1, 2, 3;
CREATE TRIGGER tally_record_insert AFTER INSERT ON record BEGIN ${tallyRecord("new", 1)} END;
CREATE TRIGGER tally_record_delete AFTER DELETE ON record BEGIN ${tallyRecord("old", -1)} END;
CREATE TRIGGER tally_record_update AFTER UPDATE OF leaf, confirmed_at, valid_until ON record BEGIN
  ${tallyRecord("new", 1)} ${tallyRecord("old", -1)}
END;

CREATE TABLE tally (name TEXT PRIMARY KEY, n INTEGER NOT NULL) STRICT, WITHOUT ROWID;
INSERT INTO tally SELECT status, count(*) FROM question GROUP BY status;
CREATE TRIGGER tally_question_insert AFTER INSERT ON question BEGIN ${tally("new.status", "1")} END;
CREATE TRIGGER tally_question_delete AFTER DELETE ON question BEGIN ${tally("old.status", "-1")} END;
CREATE TRIGGER tally_question_update AFTER UPDATE OF status ON question BEGIN
  ${tally("new.status", "1")} ${tally("old.status", "-1")}
END;
INSERT INTO tally SELECT 'subjects', count(near_tag) FROM subject;
INSERT INTO tally SELECT 'enrolled', count(coalesce(key_tag, hosted_tag)) FROM subject;
CREATE TRIGGER tally_subject_insert AFTER INSERT ON subject BEGIN ${tallySubject("new", 1)} END;
CREATE TRIGGER tally_subject_update AFTER UPDATE OF near_tag, key_tag, hosted_tag ON subject BEGIN
  ${tallySubject("new", 1)} ${tallySubject("old", -1)}
END;

-- the last day that the latest mapping gives all its records. source is '' for imports without one
CREATE TABLE fixed_end (
  dataset_id INTEGER NOT NULL REFERENCES dataset, source TEXT NOT NULL, topic TEXT NOT NULL, valid_until INTEGER,
  PRIMARY KEY (dataset_id, source, topic)
) STRICT, WITHOUT ROWID;

-- attributes: a JSON array of names
CREATE TABLE source (
  dataset_id INTEGER NOT NULL REFERENCES dataset, name TEXT NOT NULL, as_of INTEGER NOT NULL,
  imported_at INTEGER NOT NULL, jobs INTEGER NOT NULL, held_back INTEGER NOT NULL, attributes TEXT NOT NULL,
  PRIMARY KEY (dataset_id, name)
) STRICT, WITHOUT ROWID;

-- body: jobs and doubts. held_from: when a hold may begin. oldest_listing: only for several jobs
CREATE TABLE career (
  id INTEGER PRIMARY KEY, subject_id INTEGER NOT NULL REFERENCES subject, dataset_id INTEGER NOT NULL REFERENCES dataset,
  body BLOB NOT NULL, held_from INTEGER, oldest_listing INTEGER, UNIQUE (subject_id, dataset_id)
) STRICT;
CREATE INDEX career_by_hold ON career (held_from) WHERE held_from IS NOT NULL;
CREATE INDEX career_by_age ON career (oldest_listing) WHERE oldest_listing IS NOT NULL;

-- tag: of a job's reference, login or ID details. Null for a doubt that nobody may sign in with
CREATE TABLE alias (
  subject_id INTEGER NOT NULL REFERENCES subject, dataset_id INTEGER NOT NULL REFERENCES dataset, source TEXT NOT NULL,
  tag BLOB, ends_at INTEGER NOT NULL
) STRICT;
CREATE INDEX alias_by_tag ON alias (tag);
CREATE INDEX alias_by_subject ON alias (subject_id);
CREATE INDEX alias_by_source ON alias (dataset_id, source, ends_at);
`,
  `
DROP INDEX record_pending;
CREATE INDEX record_pending ON record (dataset_id) WHERE coalesce(leaf, '0') <> coalesce(placed, '0');
CREATE INDEX publication_by_dataset ON publication (dataset_id);
CREATE INDEX publication_current ON publication (dataset_id) WHERE published_at IS NOT NULL AND superseded_at IS NULL;

-- a leaf of the latest tree that belongs to no record, and that each publication replaces
ALTER TABLE dataset ADD COLUMN random_slot INTEGER;
ALTER TABLE dataset ADD COLUMN random_leaf TEXT;
`,
  `
-- is_renewed: the record's leaf has another index in its place
ALTER TABLE use ADD COLUMN is_renewed INTEGER NOT NULL DEFAULT 0;

-- threshold: tag that an asker's repeats share. Empty if unknown, and null if still to be computed
ALTER TABLE question ADD COLUMN threshold BLOB;
CREATE INDEX question_untagged ON question (id) WHERE threshold IS NULL;
`,
  `
-- every record now follows from a career; migrateToDefaultSource moves those with is_derived = 0
DROP TABLE missing;
DROP TABLE former;
`,
];
