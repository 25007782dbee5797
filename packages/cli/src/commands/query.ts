import { FatalError, type Hex, isQuorateError, RetryableError } from "@quorate/core";
import type { Asker, QueryView } from "@quorate/sdk/queries";
import type { Command } from "commander";
import { action } from "../action.ts";
import { type Context, queryMarketOf } from "../context.ts";
import { Interrupted } from "../exit-codes.ts";
import { readJsonFile } from "../json-file.ts";
import { askTerminal } from "../passphrase.ts";
import { askerOf, datasetAt, findQueryId, loadQueries } from "../queries.ts";
import {
  type PapersOptions,
  papersOf,
  type StatementOptions,
  statementOf,
  withPapersOptions,
  withStatementOptions,
} from "../statement-options.ts";
import { chooseToken, readToken, type Token } from "../token.ts";
import { formatDuration, parseDuration } from "../units.ts";
import { verify } from "../verify-receipt.ts";
import { writeWhole } from "../write-whole.ts";

type AskOptions = StatementOptions &
  PapersOptions & {
    readonly url?: string;
    readonly dataset?: string;
    readonly subject?: string;
    readonly token?: string;
    readonly maxPrice?: string;
    readonly askerName?: string;
    readonly label?: string;
    readonly out?: string;
    readonly consent?: string;
    readonly yes?: boolean;
  };

/** As the store takes it. */
const MAX_LABEL = 200;

/** `quorate query`: from a statement about somebody to a receipt. */
export function queryCommand(command: Command): void {
  withPapersOptions(withStatementOptions(command.command("ask [query]")))
    .description("write a question and ask the person. With their --consent, pay and ask the provider")
    .option("--url <url>", "web address of the data provider")
    .option("--dataset <id>", "dataset, if the provider has several")
    .option("--subject <file>", "card of the person, from quorate subject card")
    .option("--token <token>", "symbol or address of the token to pay in (default: the network's)")
    .option("--max-price <amount>", "maximum price")
    .option("--asker-name <text>", "your name, as the person sees it")
    .option("--label <text>", "your name for the question, only you see it")
    .option("--out <file>", "file for the request (default: standard output)")
    .option("--consent <file>", "file with the person's consent")
    .option("-y, --yes", "pay without asking first")
    .action(
      action(async (context, query: string | undefined, options: AskOptions) => {
        if (query === undefined) await prepare(context, options);
        else await ask(context, findQueryId(context, query), options);
      }),
    );

  command
    .command("status [query]")
    .description("show the status of your questions")
    .action(
      action(async (context, query: string | undefined) => {
        const asker = await askerOf(context, { signs: false });
        if (query !== undefined) {
          const view = await asker.resume(findQueryId(context, query));
          context.output.result(view, describeView(context, view));
          return;
        }
        const views: QueryView[] = [];
        for (const { queryId } of await asker.list()) views.push(await asker.resume(queryId));
        context.output.result(
          { queries: views },
          views.length === 0
            ? ["This key has no questions yet. Start with: quorate query ask --help"]
            : views.flatMap((view) => [
                `${view.queryId}  ${view.stage.padEnd(8)}  ${view.statement}`,
                ...(view.stage === "answered" ? [] : nextOf(context, view).map((next) => `  Next: ${next}`)),
              ]),
        );
      }),
    );

  command
    .command("answer <query>")
    .description("wait for the answer, or get your money back if none comes")
    .option("--wait <duration>", "how long to wait (default: until it's answered or late)")
    .option("--without-proof", "accept an answer even if no node has its proof any more")
    .action(
      action(async (context, query: string, options: AnswerOptions) => {
        await answer(context, findQueryId(context, query), options);
      }),
    );

  command
    .command("receipt <query>")
    .description("make a receipt, to show others the answer")
    .option("--out <file>", "file for the receipt (default: standard output)")
    .option("--challenge <text>", "phrase from whoever checks it, signed to prove you asked")
    .action(
      action(async (context, query: string, options: { out?: string; challenge?: string }) => {
        const queryId = findQueryId(context, query);
        const { proofs } = await loadQueries();
        if (options.challenge !== undefined) proofs.checkChallengeDestination(options.challenge);
        const asker = await askerOf(context, { signs: options.challenge !== undefined });
        const receipt = await asker.receipt(queryId);
        const signature =
          options.challenge === undefined
            ? undefined
            : await (await context.account()).signMessage({
                message: proofs.challengeMessage(receipt, options.challenge),
              });
        const json = proofs.receiptToJson(receipt);
        if (options.out !== undefined) writeWhole(options.out, `${JSON.stringify(json, null, 2)}\n`);
        const said = signature === undefined ? [] : [`Signature of the challenge: ${signature}`];
        context.output.result(
          { queryId, file: options.out, receipt: json, signature },
          options.out === undefined
            ? [JSON.stringify(json, null, 2), ...said]
            : [
                `Receipt in ${options.out}. Whoever gets it sees the question and the answer, and can pass them on.`,
                ...said,
              ],
        );
      }),
    );

  withPapersOptions(command.command("verify <file>"))
    .description("check a receipt that someone shows you")
    .requiredOption("--provider <address...>", "data providers you trust")
    .option(
      "--expect <file>",
      "question it must be about: a statement, a request or an earlier receipt. Its day doesn't matter",
    )
    .option("--max-age <duration>", "how old the answer may be", "30d")
    .option("--as <name>", "your name. Makes a phrase for the asker to sign, or checks that it names you")
    .option("--challenge <text>", "phrase the asker signed, with --signature")
    .option("--signature <hex>", "the asker's signature")
    .option("--market <address>", "market you trust (default: your network's)")
    .option("--rpc <url...>", "nodes of its chain (default: your network's)")
    .option("--offline", "don't ask the chain. Then nobody confirms that the answer was given")
    .action(action(verify));
}

async function prepare(context: Context, options: AskOptions): Promise<void> {
  const { output } = context;
  const { url, subject } = options;
  if (url === undefined || subject === undefined) {
    throw new FatalError(
      "USAGE_QUERY",
      "To ask a question, give the data provider with --url, the person's card with --subject, and what you want to know. To continue with one, use quorate query ask 0x… --consent FILE",
    );
  }
  for (const [option, text = ""] of [
    ["--label", options.label],
    ["--asker-name", options.askerName],
  ] as const) {
    if (text.length > MAX_LABEL) {
      throw new FatalError("USAGE_LABEL", `${option} has ${text.length} characters. Write at most ${MAX_LABEL}.`);
    }
  }
  const papers = papersOf(options);
  const { proofs, sdk } = await loadQueries();
  const site = { chainId: context.network().network.chainId, market: queryMarketOf(context) };
  const card = fromFile(subject, "card", (json) => sdk.parseSubjectCard(json, site));
  const dataset = await datasetAt(context, url, options.dataset ?? card.dataset);
  const statement = statementOf(options, dataset.definition, proofs, Math.floor(Date.now() / 1_000));
  output.step(`the question: whether ${proofs.describeStatement(statement)}`);
  const asker = await askerOf(context, { signs: true });
  const { circuit } = proofs.encodeStatement(statement);
  const own =
    options.token === undefined ? context.network().network.token : (await chooseToken(context, options.token)).address;
  const inOwn = sdk.offerFor(dataset, circuit, own);
  const offer = inOwn ?? sdk.offerFor(dataset, circuit);
  // A limit of 5 in dollars is none in a token that the provider chooses.
  if (offer !== undefined && inOwn === undefined && (options.token ?? options.maxPrice) !== undefined) {
    throw new FatalError(
      "USAGE_TOKEN",
      `The data provider doesn't take your token. An answer costs ${(await readToken(context, offer.token)).format(offer.price)}. You haven't paid. To pay in that, use --token ${offer.token}.`,
    );
  }
  const maxPrice =
    options.maxPrice === undefined || offer === undefined
      ? undefined
      : (await readToken(context, offer.token)).parse(options.maxPrice, "--max-price");
  output.progress("getting a one-time key and reading the chain");
  const prepared = await asker.prepare({
    providerUrl: url,
    dataset,
    statement,
    papers,
    subjectKey: card.subjectKey,
    cardPapers: card.papers,
    token: offer?.token,
    maxPrice,
    askerName: options.askerName,
    label: options.label,
    signal: context.signal,
  });
  const { queryId } = prepared;
  const json = proofs.consentRequestToJson(prepared.consentRequest);
  if (options.out !== undefined) writeWhole(options.out, `${JSON.stringify(json, null, 2)}\n`);
  const token = await readToken(context, prepared.offer.token);
  output.step(
    `prepared: ${proofs.describeStatement(statement)}. An answer costs ${token.format(prepared.offer.price)}`,
  );
  output.result(
    {
      queryId,
      consentRequest: json,
      file: options.out,
      offer: prepared.offer,
      rootPublishedAt: prepared.rootPublishedAt,
    },
    options.out === undefined
      ? [JSON.stringify(json, null, 2)]
      : [
          `Query ${queryId}`,
          `Give ${options.out} to the person. It shows them the whole question, and they can agree or decline.`,
          `Next: ${context.next(`query ask ${queryId.slice(0, 10)} --consent FILE`)}`,
        ],
  );
}

async function ask(context: Context, queryId: Hex, options: AskOptions): Promise<void> {
  const { output, signal } = context;
  if (options.attribute !== undefined || options.statement !== undefined || options.url !== undefined) {
    throw new FatalError(
      "USAGE_QUERY",
      "You can't change a question once it's written. Leave out the statement and the provider.",
    );
  }
  if (options.yes !== true && (!process.stdin.isTTY || output.json)) {
    throw new FatalError("USAGE_CONFIRM", "This costs money. Add --yes to confirm.");
  }
  const { sdk } = await loadQueries();
  const consent =
    options.consent === undefined
      ? undefined
      : fromFile(options.consent, "consent", (json) => sdk.parseConsentFile(json, queryId)).consent;
  const asker = await askerOf(context, { signs: true });
  const asked = await comingBack(context, queryId, "ask", "--yes", async () => {
    output.progress("sending the question to the provider");
    const { quote } = await context.sending(() => asker.quote(queryId, consent, { signal }));
    const token = await readToken(context, quote.token);
    const { stage } = await asker.resume(queryId);
    output.step(
      `the provider answers for ${token.format(quote.price)} within ${formatDuration(quote.window)}. Otherwise you get your payment back, and it loses ${token.format(quote.bond)}`,
    );
    if (stage === "quoted") await confirm(context, options.yes === true);
    output.progress("asking: the contract will hold your payment");
    return context.sending(() => asker.ask(queryId, { signal }));
  });
  output.result(asked, [
    asked.resumed ? `Query ${queryId} was already asked, and you paid only once.` : `Asked, transaction ${asked.hash}.`,
    `Next: ${context.next(`query answer ${queryId.slice(0, 10)}`)}`,
  ]);
}

async function confirm(context: Context, yes: boolean): Promise<void> {
  if (yes) return;
  const answer = await askTerminal({ input: process.stdin, output: process.stderr }, "Ask? [y/N] ", context.signal);
  if (!/^y(es)?$/i.test(answer.trim())) {
    throw new FatalError(
      "USAGE_CONFIRM",
      "Not asked. You haven't paid. The price stays valid for a while, so you can run the same command again.",
    );
  }
}

type AnswerOptions = { readonly wait?: string; readonly withoutProof?: boolean };

async function answer(context: Context, queryId: Hex, { wait, withoutProof }: AnswerOptions): Promise<void> {
  const { output } = context;
  const waitSeconds = wait === undefined ? undefined : parseDuration(wait, "--wait");
  const asker = await askerOf(context, { signs: true });
  await comingBack(context, queryId, "answer", "", async () => {
    const { stage } = await waited(context, asker, queryId, waitSeconds);
    if (stage === "answered") {
      const opened = await asker.answer(queryId, { withoutProof: withoutProof === true });
      if (!opened.isProven)
        output.warn(
          "The proof of this answer wasn't verified. The data provider and a node together could have changed it.",
        );
      const view = await asker.resume(queryId);
      output.result({ ...view, answer: opened.answer, cipher: opened.cipher, isProven: opened.isProven }, [
        `${opened.answer ? "True" : "False"}: ${view.statement}`,
      ]);
      return;
    }
    const refunded = await context.sending(() => asker.refund(queryId, { signal: context.signal }));
    const token = await tokenOf(context, asker, queryId);
    output.step(`your payment is back: ${token.format(refunded.amount)} in the query market`);
    throw new FatalError(
      "QUERY_EXPIRED",
      `The provider didn't answer query ${queryId} in time. You get your payment back, ${token.format(refunded.amount)}, and the provider loses its bond. Withdraw it with ${context.next("account withdraw all --market queries")}`,
      { details: { queryId, refunded: refunded.amount.toString() } },
    );
  });
}

async function waited(
  context: Context,
  asker: Asker,
  queryId: Hex,
  waitSeconds: number | undefined,
): Promise<QueryView> {
  const { output } = context;
  const limit = waitSeconds === undefined ? undefined : AbortSignal.timeout(waitSeconds * 1_000);
  const signal = limit === undefined ? context.signal : AbortSignal.any([context.signal, limit]);
  try {
    return await asker.wait(queryId, {
      signal,
      onChange: ({ stage, deadline }) =>
        output.progress(
          stage === "pending" && deadline !== undefined
            ? `waiting for the provider's proof, until ${new Date(deadline * 1_000).toISOString()} at the latest`
            : stage,
        ),
    });
  } catch (error) {
    if (limit?.aborted !== true || context.signal.aborted) throw error;
    throw new RetryableError(
      "QUERY_PENDING",
      `Query ${queryId} is not answered yet. The provider still has time. Check again with ${context.next(`query answer ${queryId.slice(0, 10)}`)}`,
      { cause: error },
    );
  }
}

/** Reads what somebody handed over; the error names the file. */
function fromFile<T>(file: string, what: "card" | "consent", parse: (json: unknown) => T): T {
  const json = readJsonFile(file, what);
  try {
    return parse(json);
  } catch (cause) {
    if (!isQuorateError(cause)) throw cause;
    if (what === "card") throw new FatalError("USAGE_CARD", `${file} cannot be used. ${cause.message}`, { cause });
    throw new FatalError("USAGE_CONSENT", `${file} cannot be used. ${cause.message}`, { cause });
  }
}

async function tokenOf(context: Context, asker: Asker, queryId: Hex): Promise<Token> {
  const record = (await asker.list()).find((item) => item.queryId === queryId);
  if (record === undefined) throw new TypeError("unreachable: the query was read before");
  return readToken(context, record.offer.token);
}

/** The command that continues a question, if there is one. */
function nextOf(context: Context, { queryId, stage }: QueryView): string[] {
  const id = queryId.slice(0, 10);
  const next: Readonly<Partial<Record<QueryView["stage"], string>>> = {
    prepared: `ask ${id} --consent FILE`,
    sent: `ask ${id}`,
    quoted: `ask ${id}`,
    asking: `ask ${id}`,
    pending: `answer ${id}`,
    overdue: `answer ${id}`,
    answered: `answer ${id}`,
  };
  const command = next[stage];
  return command === undefined ? [] : [context.next(`query ${command}`)];
}

function describeView(context: Context, view: QueryView): string[] {
  const { queryId, stage, statement, provider, label, deadline } = view;
  return [
    `Query     ${queryId}${label === undefined ? "" : `  ${label}`}`,
    `Statement ${statement}`,
    `Provider  ${provider}`,
    `Stage     ${stage}${deadline === undefined ? "" : `, until ${new Date(deadline * 1_000).toISOString()}`}`,
    ...nextOf(context, view).map((next) => `Next      ${next}`),
  ];
}

/** Says how to come back after Ctrl-C. */
async function comingBack<T>(
  context: Context,
  queryId: Hex,
  verb: string,
  options: string,
  body: () => Promise<T>,
): Promise<T> {
  try {
    return await body();
  } catch (error) {
    if (!context.signal.aborted || isQuorateError(error, "INTERRUPTED")) throw error;
    const next = context.next(`query ${verb} ${queryId}${options === "" ? "" : ` ${options}`}`);
    throw new Interrupted(`Stopped. You won't pay twice. Continue with: ${next}`, next);
  }
}
