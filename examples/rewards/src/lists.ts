import { existsSync, readdirSync, readFileSync } from "node:fs";
import { encodePackage, type Package } from "quorate/core";
import { loadProgram, previewOwn } from "quorate/sdk/node";
import { makePackage, type PreparedPackage } from "quorate/sdk/steps";
import { describeReport } from "quorate/tables";
import { bytesToHex, concat, type Hex, hexToBigInt, hexToBytes, keccak256, slice, toHex } from "viem";
import type { Payout } from "./project.ts";

const PROGRAM = "reward-root@1.2";

/** What fits on the members' link. */
const MAX_ACCOUNTS = 20_000;

export type ListFile = {
  readonly path: string;
  /** Hash of its content, by which the Safe's batches name it. */
  readonly id: Hex;
};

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
export function findLists(): readonly ListFile[] {
  const names = existsSync("lists") ? readdirSync("lists") : [];
  // Systems and spreadsheet programs leave hidden files and lock files.
  const visible = names.filter((name) => !/^[.~]/.test(name));

  return visible.sort(new Intl.Collator("en", { numeric: true }).compare).map((name) => {
    const path = `lists/${name}`;
    if (!/^[\w-][\w. -]*\.csv$/i.test(name))
      throw new Error(`${JSON.stringify(path)} isn't a list. Save it as CSV, with a name such as 2027-01.csv.`);

    // Git can change line endings between machines.
    return { path, id: keccak256(toHex(readFileSync(path, "latin1").replaceAll("\r\n", "\n"))) };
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
export async function requireNoLowerAmounts(payout: Payout, list: List, previous: ListFile): Promise<void> {
  if (payout.settings.allowLower.some((name) => [name, `lists/${name}`].includes(list.path))) return;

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
async function loadList({ token, settings }: Payout, { path }: ListFile): Promise<Table & { readonly pkg: Package }> {
  const decimals = String(token.decimals);
  const {
    manifest,
    files,
    tables = [],
  } = await loadProgram({
    program: PROGRAM,
    data: path,
    settings: { decimals },
    table: settings.table,
  });

  const [table] = tables;
  if (table === undefined || table.unconfirmed?.guessed.length)
    throw new Error(`${path} needs the headings "account" and "amount".`);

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

/** @param sources The files behind the package's names, for errors. */
async function run(pkg: Package, sources: Readonly<Record<string, ListFile>>): Promise<Hex> {
  const outcome = await previewOwn(pkg, new AbortController().signal);
  if (outcome.kind === "ok") return bytesToHex(outcome.output);

  const reason =
    outcome.kind === "failed"
      ? outcome.diagnostics.trim()
      : `This machine couldn't compute rewards.csv: ${outcome.detail}`;
  throw new Error(reason.replaceAll(/\b(rewards|previous)\.csv/g, (name) => sources[name]?.path ?? name));
}
