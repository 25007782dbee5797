import { openDatabase, store } from "./db.ts";

/** What a form is for; also the key of the first one in the store of drafts. */
export type FormKind = "request" | "ask";

/** How long to wait for the previous page to unload and release its form. */
const LEAVING_MS = 2_000;
const REMEMBERED = { request: "quorate/form", ask: "quorate/ask-form" } as const;

const own: Partial<Record<FormKind, Promise<string>>> = {};

/** The key of this tab's form. Each tab has one of its own, so that two never overwrite each other. */
export function ownForm(kind: FormKind): Promise<string> {
  own[kind] ??= takeForm(kind);
  return own[kind];
}

/** Keys of all forms of a kind that are kept. */
async function storedForms(kind: FormKind): Promise<readonly string[]> {
  const keys = (await store.keys(`drafts/${kind}`)).map((key) => key.slice("drafts/".length).replace("-", "/"));
  return keys.filter((key) => key.replace(/\/\d+$/, "") === kind);
}

async function takeForm(kind: FormKind): Promise<string> {
  // Fails with a sentence where `sessionStorage` would throw its own error.
  await openDatabase();

  const before = sessionStorage.getItem(REMEMBERED[kind]);
  // A page that is loaded again waits for itself to be gone.
  if (before !== null && (await lock(before, { signal: AbortSignal.timeout(LEAVING_MS) }))) return before;
  const kept = await storedForms(kind);
  const further = Array.from({ length: kept.length + 32 }, (_, index) => (index === 0 ? kind : `${kind}/${index + 1}`));
  for (const form of new Set([...kept, ...further])) {
    if (!(await lock(form, { ifAvailable: true }))) continue;
    sessionStorage.setItem(REMEMBERED[kind], form);
    return form;
  }
  return kind;
}

/** Locks a form until the page unloads. */
function lock(form: string, options: LockOptions): Promise<boolean> {
  return new Promise((settle) => {
    navigator.locks
      .request(`quorate/form/${form}`, options, (held) => {
        settle(held !== null);
        return held === null ? undefined : new Promise<void>(() => {});
      })
      .catch(() => settle(false));
  });
}
