import { existsSync, readdirSync, readFileSync } from "node:fs";
import { basename } from "node:path";
import { encodePackage, type Package } from "quorate/core";
import { loadProgram, previewOwn, type TableOptions } from "quorate/sdk/node";
import { makePackage, type PreparedPackage } from "quorate/sdk/steps";
import { describeReport } from "quorate/tables";
import { bytesToHex, concat, type Hex, hexToBigInt, hexToBytes, keccak256, slice, toHex } from "viem";
import type { Payout } from "./project.ts";

const PROGRAM = "reward-root@1.2";

/** What fits on the members' link. */
const MAX_ACCOUNTS = 20_000;

export type ListFile = {
  readonly path: string;
  /** How to read it, if rewards.json says so. */
  readonly options?: TableOptions | undefined;
  /** Hash of its content and options, by which the Safe's batches name it. */
  readonly id: Hex;
};

/** The list whose root became active last, if any. Its file is undefined if it was edited or removed. */
export type Concluded = { readonly file: ListFile | undefined } | undefined;

type Table = {
  /** What becomes public: the headings, and the accounts and amounts. */
  readonly text: string;
  readonly accounts: number;
  /** Says which lines and columns of the file were left out. */
  readonly report: string;
};

/** A list, and what this machine computes from it. */
export type List = ListFile &
  Table & {
    readonly root: Hex;
    /** In base units. */
    readonly total: bigint;
    /** The root and the total, as the program returns them. */
    readonly result: Hex;
    readonly prepared: PreparedPackage;
  };

/** The files in `lists`, in the order of their names. */
export function findLists({ settings }: Payout): readonly ListFile[] {
  const names = existsSync("lists") ? readdirSync("lists") : [];
  // Systems and spreadsheet programs leave hidden files and lock files.
  const visible = names.filter((name) => !/^[.~]/.test(name));

  return visible.sort(new Intl.Collator("en", { numeric: true }).compare).map((name) => {
    const path = `lists/${name}`;
    if (!/\.csv$/i.test(name) || /\p{C}/u.test(name))
      throw new Error(`${JSON.stringify(path)} isn't a list. Save it as CSV, with a name such as 2027-01.csv.`);

    // Git can change line endings between machines.
    const content = readFileSync(path, "latin1").replaceAll("\r\n", "\n");
    const options = settings.tables[name.normalize()];
    return { path, options, id: keccak256(toHex(JSON.stringify([content, options ?? {}]))) };
  });
}

/** Runs the program here. Everyone with the same list and distributor gets the same package, key and content hash. */
export async function computeList(payout: Payout, file: ListFile): Promise<List> {
  const { pkg, ...table } = await loadList(payout, file);
  if (table.accounts > MAX_ACCOUNTS)
    throw new Error(
      `${file.path} has ${table.accounts} accounts, but a link holds ${MAX_ACCOUNTS}. Use several projects.`,
    );

  const result = await run(pkg, { "rewards.csv": file });
  const packageKey = keccak256(concat([hexToBytes(payout.distributor), encodePackage(pkg)]), "bytes");
  const prepared = makePackage({ ...pkg, packageKey });
  return {
    ...file,
    ...table,
    root: slice(result, 0, 32),
    total: hexToBigInt(slice(result, 32)),
    result,
    prepared,
  };
}

/** Refuses a list in which an amount fell or vanished, since claimed tokens don't come back. */
export async function requireNoLowerAmounts(payout: Payout, list: List, concluded: Concluded): Promise<void> {
  const isAllowed = payout.settings.allowLower.some((name) => [name, `lists/${name}`].includes(list.path));
  if (concluded === undefined || isAllowed) return;

  const previous = concluded.file;
  if (previous === undefined) {
    throw new Error(
      `The list that became active last was edited or removed, so ${list.path} can't be compared with it. An active ` +
        "list can't be corrected. Restore it as the Safe signed it, and save any change as a new file.",
    );
  }

  const { manifest, files } = list.prepared.package;
  const { text } = await loadList(payout, previous);
  const pkg = {
    manifest: { ...manifest, args: [...manifest.args, "previous=previous.csv"] },
    files: new Map(files).set("previous.csv", new TextEncoder().encode(text)),
  };

  await run(pkg, { "rewards.csv": list, "previous.csv": previous }).catch((error: Error) => {
    throw new Error(error.message.replace("say lower=allow", 'name the file under "allowLower" in rewards.json'));
  });
}

/** Other columns, line endings and the name of the file stay out of the package. */
async function loadList({ token }: Payout, file: ListFile): Promise<Table & { readonly pkg: Package }> {
  const { path, options } = file;
  const settings = { decimals: String(token.decimals) };
  const loading = loadProgram({ program: PROGRAM, data: path, settings, table: options });
  const {
    manifest,
    files,
    tables: [table] = [],
  } = await loading.catch((error: Error) => {
    const message = error.message
      .replaceAll(/table: (\{.*\})/g, (_, json: string) => toSetting(file, json))
      .replace(/pass it as table\.mapping[^:]*/, () => `write it as ${toSetting(file, '{"mapping": …}')}`);
    throw new Error(message);
  });

  if (table === undefined) {
    const example = toSetting(file, '{"columns":{"account":"Wallet","amount":"Reward"}}');
    throw new Error(`${path} needs the headings "account" and "amount". Or name yours, as with ${example}.`);
  }

  const [, bytes] = [...files].find(([name]) => name !== manifest.program) ?? [];
  const text = new TextDecoder().decode(bytes).replaceAll("\r\n", "\n");
  const program = files.get(manifest.program) as Uint8Array;
  const pkg = {
    manifest: { ...manifest, env: {} },
    files: new Map([
      [manifest.program, program],
      ["rewards.csv", new TextEncoder().encode(text)],
    ]),
  };
  return { pkg, text, accounts: text.match(/0x[0-9a-f]{40}/gi)?.length ?? 0, report: describeReport(table) };
}

function toSetting({ path }: ListFile, options: string): string {
  return `"tables": {${JSON.stringify(basename(path))}: ${options}} in rewards.json`;
}

/** @param sources The files behind the package's names, for errors. */
async function run(pkg: Package, sources: Readonly<Record<string, ListFile>>): Promise<Hex> {
  const outcome = await previewOwn(pkg, new AbortController().signal);
  if (outcome.kind === "ok") return bytesToHex(outcome.output);

  const reason =
    outcome.kind === "failed"
      ? outcome.diagnostics.trim()
      : `This machine couldn't compute rewards.csv: ${outcome.detail}`;
  const advice = reason.replace("add them up with twice=add", "add them up in one line");
  throw new Error(advice.replaceAll(/\b(rewards|previous)\.csv/g, (name) => sources[name]?.path ?? name));
}
