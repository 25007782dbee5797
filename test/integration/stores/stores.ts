// The three places where a requester's store can be.
import "fake-indexeddb/auto";
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import type { TestContext } from "node:test";
import type { MarketClient } from "@quorate/sdk";
import { browserRunStore, type JobClient, type RunStore } from "@quorate/sdk/jobs";
import { fileRunStore } from "@quorate/sdk/node";
import { browserKeyStore } from "@quorate/sdk/steps";
import { toJobStores } from "../../../packages/sdk/src/client/store/account-store.ts";
import { openStore } from "../../../packages/sdk/src/client/store/open-store.ts";
import { browserStore } from "../../../packages/sdk/src/store/browser-store.ts";
import { openSection } from "../../../packages/sdk/src/store/section.ts";
import { newDatabase, newFolder } from "../cluster/servers.ts";
import { openStore as openPostgres } from "../replicas/support.ts";

/** An empty store. */
export type TestStore = {
  /** Opens it as another process, replica or tab would. */
  open(): Promise<Pick<JobClient, "keyStore" | "runStore">>;
  /** Its section `jobs`, without decryption. */
  readonly rawJobs: RunStore;
};

const options = { fromBlock: 0, warn: () => {} };

export const STORES: Readonly<Record<string, (t: TestContext, client: MarketClient) => Promise<TestStore>>> = {
  async files(_, client) {
    const home = newFolder();
    const open = () => openStore(client, { ...options, home });
    const rawJobs = fileRunStore({ directory: join((await open()).directory, "jobs") });
    return { open: async () => toJobStores((await open()).store), rawJobs };
  },

  async PostgreSQL(t, client) {
    const [url, home] = [await newDatabase(), newFolder()];
    const open = () => openStore(client, { ...options, home, store: openPostgres(t, url) });
    const path = (await open()).directory.slice(home.length + 1);
    return {
      open: async () => toJobStores((await open()).store),
      rawJobs: openSection(openPostgres(t, url), `${path}/jobs`),
    };
  },

  async IndexedDB() {
    const name = randomUUID();
    const open = async () => ({ keyStore: browserKeyStore(name), runStore: browserRunStore(name) });
    return { open, rawJobs: openSection(browserStore(name), "jobs") };
  },
};
