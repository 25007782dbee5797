import { FatalError } from "@quorate/core";
import type { ConsentReview } from "@quorate/proofs/internal";
import type { OwnRecordView } from "@quorate/sdk/internal/queries";
import type { Command } from "commander";
import { numberToHex } from "viem";
import { askTerminal, isAffirmative } from "../account/passphrase.ts";
import { action } from "../framework/action.ts";
import type { Context } from "../framework/context.ts";
import { parseAddress, parseDuration } from "../input/units.ts";
import { openConsentSource } from "../query/consent-source.ts";
import { enroll, recover } from "../query/enroll.ts";
import { loadDataset, loadQueries } from "../query/queries.ts";
import { readRecoveryKeys } from "../query/recovery-keys.ts";
import { type IdentityOptions, parseIdentityDocument, withIdentityOptions } from "../query/statement-options.ts";
import {
  chooseDataProvider,
  getSubjectClient,
  getSubjectSecret,
  type KnownDataProvider,
  rememberDataProvider,
} from "../query/subject-files.ts";
import { safeWriteFile } from "../state/atomic-write.ts";

type DataProviderOptions = { readonly provider?: string; readonly url?: string; readonly dataset?: string };

/** `quorate subject`: for the person whom the records are about. */
export function subjectCommand(command: Command): void {
  command
    .command("key <provider>")
    .description("show your public key for a data provider")
    .action(
      action(async (context, provider: string) => {
        const address = parseAddress(provider, "The provider");
        const { proofs } = await loadQueries();
        const { pending } = await readRecoveryKeys(context, address);
        if (pending !== undefined)
          context.output.warn(`A new key may have replaced this one. To find out: ${context.next("subject record")}`);

        const secret = await getSubjectSecret(context, address);
        const { publicKey } = proofs.subjectFromSecret(secret, address);
        context.output.result({ provider: address, subjectKey: publicKey }, [
          `Your key for ${address}:`,
          ...publicKey.map((part) => part.toString()),
          "It comes from your account or your recovery key. Keep the state folder too: it remembers what you saw and consented to.",
        ]);
      }),
    );

  withDataProviderOptions(command.command("card"))
    .description("create a card for anyone who may ask about you. It only says where your records are")
    .option("--out <file>", "file for the card (default: standard output)")
    .action(
      action(async (context, options: DataProviderOptions & { out?: string }) => {
        const dataProvider = await resolveDataProvider(context, options);
        const { proofs } = await loadQueries();
        const subject = await getSubjectClient(context, dataProvider);
        const card = await subject.card();
        if ((await subject.states()).length === 0)
          context.output.warn(
            `This folder hasn't enrolled you with ${dataProvider.provider}. Until you do, nobody can ask about you: ` +
              `${context.next("subject enroll CODE")}`,
          );
        const text = JSON.stringify(proofs.toJson(card), null, 2);
        if (options.out !== undefined) safeWriteFile(options.out, `${text}\n`);
        context.output.result(
          card,
          options.out === undefined
            ? [text]
            : [`Your card is in ${options.out}. Give it to whoever may ask about you.`],
        );
      }),
    );

  withIdentityOptions(withDataProviderOptions(command.command("enroll <code>")))
    .description("link your records to your key, with the code from the data provider")
    .option("--new-key", "replace your key with a random one, and print its recovery key")
    .action(
      action(async (context, code: string, options: DataProviderOptions & IdentityOptions & { newKey?: boolean }) => {
        const identity = parseIdentityDocument(options);
        const { sdk } = await loadQueries();
        const read = sdk.parseEnrollmentCode(code);
        const dataProvider = await resolveDataProvider(context, options);
        const enrolled = await enroll(context, dataProvider, { code: read, papers: identity }, options.newKey === true);
        context.output.result({ provider: dataProvider.provider, ...enrolled }, [
          `Enrolled with ${dataProvider.provider}${enrolled.person === 0n ? ", without ID details" : ""}.`,
          ...(enrolled.recoveryKey === undefined
            ? []
            : [
                `Your recovery key: ${enrolled.recoveryKey}`,
                "Save it, and keep it secret. It opens your records on any device, and can consent for you.",
              ]),
          "Next: quorate subject record, once the provider has published. " +
            "Then quorate subject card, for anyone who wants to ask.",
        ]);
      }),
    );

  withDataProviderOptions(command.command("recover"))
    .description("open your records with a recovery key, from a prompt or standard input")
    .action(
      action(async (context, options: DataProviderOptions) => {
        const dataProvider = await resolveDataProvider(context, options);
        const enrolled = await recover(context, dataProvider);
        context.output.result({ provider: dataProvider.provider, ...enrolled }, [
          `This folder now uses your recovery key for ${dataProvider.provider}. Next: ${context.next("subject record")}`,
        ]);
      }),
    );

  command
    .command("recovery-keys")
    .description("print your secret recovery keys, including earlier ones")
    .option("--provider <address>", "data provider, if you have several")
    .action(action(printRecoveryKeys));

  withDataProviderOptions(command.command("record"))
    .description("show your records, checked against the chain")
    .option("--accept", "accept changes to your records")
    .action(
      action(async (context, options: DataProviderOptions & { accept?: boolean }) => {
        const { proofs } = await loadQueries();
        const subject = await getSubjectClient(context, await resolveDataProvider(context, options));
        const records = await context.sending(async () => {
          const shown = await subject.records();
          const changed = options.accept === true ? shown.filter(({ state }) => state === "changed") : [];
          for (const { leaf } of changed) await subject.accept(leaf);
          return changed.length === 0 ? shown : subject.records();
        });
        context.output.result(
          { records: records.map((view) => toRecordView(view, proofs)) },
          records.length === 0
            ? ["The provider has no records about you."]
            : records.flatMap((view) => describeRecord(view, proofs)),
        );
      }),
    );

  withDataProviderOptions(command.command("consent <request>"))
    .description(
      "review what a query would reveal about you, and consent or decline. Takes a file, or the link of a check",
    )
    .option("--valid <duration>", "how long your consent is valid (default: as long as the query)")
    .option("--out <file>", "file for the consent (default: standard output)")
    .option("-y, --yes", "agree without being asked again")
    .action(action(consent));

  withDataProviderOptions(command.command("audit"))
    .description("list who asked about you")
    .action(
      action(async (context, options: DataProviderOptions) => {
        const entries = await (await getSubjectClient(context, await resolveDataProvider(context, options))).audit();
        context.output.result(
          { entries },
          entries.length === 0
            ? ["The provider's log has no query about you."]
            : entries.map(
                ({ quotedAt, asker, outcome, reason, query }) =>
                  `${new Date(quotedAt * 1_000).toISOString()}  ${asker}  ${outcome.padEnd(8)}  ` +
                  `${numberToHex(query, { size: 32 })}${reason === undefined ? "" : `  ${reason}`}`,
              ),
        );
      }),
    );
}

function withDataProviderOptions(command: Command): Command {
  return command
    .option("--provider <address>", "data provider, the first time or if you have several")
    .option("--url <url>", "its URL, the first time or when it changed")
    .option("--dataset <id>", "dataset, if the provider has several");
}

/** The data provider selected by the options. It's remembered once its URL is given. */
async function resolveDataProvider(
  context: Context,
  { provider, url, dataset }: DataProviderOptions,
): Promise<KnownDataProvider> {
  if (url === undefined) {
    const known = chooseDataProvider(context, provider);
    return dataset === undefined ? known : { ...known, dataset: dataset.toLowerCase() };
  }
  if (provider === undefined) {
    throw new FatalError(
      "USAGE_DOMAIN",
      "With --url, also give the provider's address, from a source you trust: --provider 0x…. " +
        "A URL alone proves nothing.",
    );
  }
  const address = parseAddress(provider, "--provider");
  const found = await loadDataset(context, url, dataset);
  if (found.provider.toLowerCase() !== address.toLowerCase()) {
    throw new FatalError(
      "USAGE_DOMAIN",
      `${url} answers for ${found.provider}, not for ${address}. Check the address and URL with the provider.`,
    );
  }
  const dataProvider = { provider: address, url, dataset: found.dataset };
  rememberDataProvider(context, dataProvider);
  return dataProvider;
}

async function printRecoveryKeys(context: Context, options: DataProviderOptions): Promise<void> {
  const { provider } = chooseDataProvider(context, options.provider);
  const { current, pending, earlier = [] } = await readRecoveryKeys(context, provider);

  const lines = [current === undefined ? "No recovery key is in use." : `${current}  in use`];
  if (pending !== undefined) lines.push(`${pending}  not confirmed by the data provider`);
  for (const key of earlier) lines.push(`${key}  earlier`);
  if (earlier.length > 0) lines.push(`To switch keys: ${context.next("subject recover")}`);
  context.output.result({ provider, current, pending, earlier }, lines);
}

async function consent(
  context: Context,
  fileOrLink: string,
  options: DataProviderOptions & { valid?: string; out?: string; yes?: boolean },
): Promise<void> {
  const { output } = context;
  const { sdk } = await loadQueries();
  const source = await openConsentSource(context, fileOrLink);
  const unconfirmed = new FatalError("USAGE_CONFIRM", "You can't take back a consent. Add --yes to confirm.");
  if (options.yes !== true && output.json) throw unconfirmed;

  const dataProvider = await resolveDataProvider(context, {
    ...options,
    provider: options.provider ?? source.provider,
  });
  const subject = await getSubjectClient(context, { ...dataProvider, dataset: source.dataset });
  const request = await source.getRequest(subject);
  const review = await subject.review(request);
  if (!output.json) for (const line of describeReview(review)) output.step(line);
  for (const warning of review.warnings) output.warn(warning.text);

  if (options.yes !== true) {
    if (!process.stdin.isTTY) throw unconfirmed;
    const terminal = { input: process.stdin, output: process.stderr };
    const answer = await askTerminal(terminal, "Do you agree to this question? [y/N] ", context.signal);
    if (!isAffirmative(answer)) {
      throw new FatalError("CONSENT_DECLINED", "You said no. Nothing was signed or sent.");
    }
  }

  const notAfter =
    options.valid === undefined ? undefined : Math.floor(Date.now() / 1_000) + parseDuration(options.valid, "--valid");
  const given = await context.sending(() => subject.consent(request, review, { notAfter }));
  const json = sdk.toConsentFile(given);
  if (options.out !== undefined) safeWriteFile(options.out, `${JSON.stringify(json, null, 2)}\n`);
  await source.send?.(subject, request, json);

  const { words, warnings, answer: truth } = review;
  const byHand =
    options.out === undefined
      ? JSON.stringify(json, null, 2)
      : `Your consent is in ${options.out}. Give it to whoever is asking. They can't read it.`;
  const line = source.send === undefined ? byHand : "Your consent was sent to the asker. They can't read it.";
  output.result({ ...json, file: options.out, answer: truth, words, warnings }, [line]);
}

function describeReview({ words }: ConsentReview): string[] {
  return [
    `Asked by   ${words.asker}`,
    `Provider   ${words.provider}`,
    `Statement  ${words.statement}`,
    `Day        ${words.date}`,
    `On record  ${words.record}`,
    words.learns,
    words.together,
    words.forever,
  ];
}

type Proofs = typeof import("@quorate/proofs/internal");

const states: Readonly<Record<OwnRecordView["state"], string>> = {
  published: "published, recomputed with your key",
  unpublished: "not in the published data yet",
  foreign: "does NOT match your key. Don't agree, and ask the provider",
  changed: "CHANGED",
};

function toRecordView({ name, record, used, leaf, state, changes }: OwnRecordView, proofs: Proofs): unknown {
  const { validFrom, validUntil, budget } = record;
  return { name, values: formatValues(record, proofs), validFrom, validUntil, budget, used, leaf, state, changes };
}

/** Formatted values, by attribute or field name. */
function formatValues(record: OwnRecordView["record"], { describeValue }: Proofs): Record<string, string> {
  if (record.kind === "attribute") {
    return { [record.attribute.name]: describeValue(record.value, record.attribute) };
  }
  return Object.fromEntries(
    record.scorecard.fields.map((field, n) => [field.name, describeValue(record.values[n] ?? 0n, field)]),
  );
}

function describeRecord(view: OwnRecordView, proofs: Proofs): string[] {
  const { record, used, state, name, changes } = view;
  const day = (time: number): string => new Date(time * 1_000).toISOString().slice(0, 10);
  return [
    name,
    ...Object.entries(formatValues(record, proofs)).map(([label, value]) => `  ${label}: ${value}`),
    "  valid " +
      `${record.validUntil === proofs.NO_END ? `from ${day(record.validFrom)} on` : `${day(record.validFrom)} to ${day(record.validUntil)}`}` +
      `, ${used} of ${record.budget} answers used or promised`,
    changes === undefined
      ? `  ${states[state]}`
      : `  ${states[state]}: ${changes.join(", ")}. If that's right: quorate subject record --accept. ` +
        "If not, ask the provider.",
  ];
}
