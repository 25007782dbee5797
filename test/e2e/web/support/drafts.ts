// Control over the saving of unsent forms.
import { expect, type Page } from "@playwright/test";

/** Reloads once the page no longer warns of unsaved changes. Playwright would accept that warning, and lose them. */
export async function reloadWhenSaved(page: Page): Promise<void> {
  const canLeave = (): boolean => dispatchEvent(new Event("beforeunload", { cancelable: true }));
  // A background tab may draw no frames, which is when Playwright polls by default.
  await page.waitForFunction(canLeave, undefined, { polling: 50 });
  await page.reload();
}

/** Makes a change that can't be saved yet, expects a warning on reload, stays, and reloads after it's saved. */
export async function reloadTooEarly(page: Page, change: () => Promise<void>): Promise<void> {
  const release = await holdDraftWrites(page);
  await change();

  const warning = page.waitForEvent("dialog");
  await page.evaluate(() => void setTimeout(() => location.reload()));
  const dialog = await warning;
  expect(dialog.type()).toBe("beforeunload");
  await dialog.dismiss();

  await release();
  await reloadWhenSaved(page);
}

/** Delays all writes, like a slow disk, until the returned function is called. */
async function holdDraftWrites(page: Page): Promise<() => Promise<void>> {
  const hold = await page.evaluateHandle(async () => {
    const opening = indexedDB.open("quorate/store");
    await new Promise((resolve) => opening.addEventListener("success", resolve));

    const state = { isHeld: true };
    const store = opening.result.transaction("records", "readwrite").objectStore("records");
    const keepBusy = (): void => {
      if (state.isHeld) store.count().addEventListener("success", keepBusy);
    };
    keepBusy();
    return state;
  });

  return () => hold.evaluate((state) => void Object.assign(state, { isHeld: false }));
}

/** Aborts every transaction that writes a key, like a full disk, until the page is reloaded. */
export async function failWritesOf(page: Page, key: string): Promise<void> {
  await page.evaluate((failing) => {
    const { put } = IDBObjectStore.prototype;
    IDBObjectStore.prototype.put = function (value, written) {
      const request = put.call(this, value, written);
      if (written === failing) request.addEventListener("success", () => this.transaction.abort());
      return request;
    };
  }, key);
}
