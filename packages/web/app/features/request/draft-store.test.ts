import "fake-indexeddb/auto";
import assert from "node:assert/strict";
import { after, before, beforeEach, describe, it } from "node:test";
import { emptyDraft } from "./draft.ts";
import {
  type Draft,
  deleteAside,
  deleteDraft,
  emptyForm,
  loadDrafts,
  restoreAside,
  startEditing,
  storeDraft,
} from "./draft-store.ts";

const createForm = (label: string): Draft => ({
  draft: { ...emptyDraft, label },
  files: { program: undefined, data: [{ name: `${label}.csv`, bytes: Uint8Array.of(1) }] },
});
const [may, june] = [createForm("May"), createForm("June")];

describe("a stored form", () => {
  const page = {
    addEventListener() {},
    removeEventListener() {},
    sessionStorage: { getItem: () => null, setItem() {} },
  };
  before(() => Object.assign(globalThis, page));
  after(() => {
    for (const name of Object.keys(page)) Reflect.deleteProperty(globalThis, name);
  });
  beforeEach(() => Promise.all([deleteDraft(), deleteAside()]));

  it("is read with the edits that are still being written", async () => {
    void startEditing(undefined)(june);
    assert.deepEqual((await loadDrafts()).current, june);
  });

  it("gets its files back when an edit is undone before it's written", async () => {
    const save = startEditing(undefined);
    await save(may);

    void save(june);
    void save(may);
    assert.deepEqual((await loadDrafts()).current, may);
  });

  it("stays deleted after a late edit", async () => {
    const save = startEditing(undefined);
    await save(may);

    await deleteDraft();
    await save(june);
    assert.deepEqual((await loadDrafts()).current, emptyForm);
  });

  it("ignores the files of a page that was left", async () => {
    const saveOnOldPage = startEditing(undefined);
    await saveOnOldPage(may);
    const { current } = await loadDrafts();
    const save = startEditing(current.files);

    await saveOnOldPage(june);
    await save(current);
    assert.deepEqual((await loadDrafts()).current, may);
  });

  it("is put aside by another, and survives being restored twice", async () => {
    await storeDraft(may);
    await storeDraft(june);
    assert.deepEqual(await loadDrafts(), { current: june, aside: may });

    await restoreAside();
    await restoreAside();
    assert.deepEqual(await loadDrafts(), { current: may, aside: emptyForm });
  });
});
