import { type Address, FatalError, type Hex, isQuorateError, RetryableError } from "@quorate/core/internal";
import type { QueryRecord } from "@quorate/sdk/internal/queries";
import { type Command, Option } from "commander";
import { showSending } from "../chain/show-waits.ts";
import { chooseToken, readToken, type Token } from "../chain/token.ts";
import { action } from "../framework/action.ts";
import { type Context, requireQueryMarket } from "../framework/context.ts";
import { readJsonFile } from "../input/json-file.ts";
import { parseDuration } from "../input/units.ts";
import { check } from "../query/check.ts";
import { cancel, erase, finishAll, showChecks } from "../query/check-lifecycle.ts";
import { connectQueries } from "../query/connect-queries.ts";
import { describePerson } from "../query/describe-person.ts";
import { confirmQuote, requireConfirmable, withResumeHint } from "../query/paying.ts";
import { loadDataset, loadQueries } from "../query/queries.ts";
import { findQueryId } from "../query/query-stores.ts";
import {
  type IdentityOptions,
  parseIdentityDocument,
  parseStatementOptions,
  type StatementOptions,
  withIdentityOptions,
  withStatementOptions,
} from "../query/statement-options.ts";
import { status } from "../query/status.ts";
import { verify } from "../query/verify-receipt.ts";
import { safeWriteFile } from "../state/atomic-write.ts";

type AskOptions = StatementOptions &
  IdentityOptions & {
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

const NO_KEY_WARNING =
  "Your network has no verification key for this verifier, so only the contract will check the proof. " +
  "The data provider and an RPC endpoint together could change the answer.";

/** `quorate query`: from a statement about a person to a receipt. */
export function queryCommand(command: Command): void {
  withIdentityOptions(withStatementOptions(command.command("check [id]")))
    .description(
      "show a link for the person, wait for their consent, and print the verified answer. An ID resumes a check",
    )
    .option("--url <url>", "the data provider's URL (default: the local market's)")
    .option("--dataset <id>", "dataset, if the provider has several")
    .option("--token <token>", "symbol or address of the token to pay in (default: the network's)")
    .option("--max-price <amount>", "maximum price")
    .option("--asker-name <text>", "your name, as the person sees it")
    .option("--expires-in <duration>", "how long the link works (default: as long as the provider and --as-of allow)")
    .addOption(
      new Option("--test-person <name>", "on the local market, a person who replies by themselves").choices([
        "above",
        "below",
        "expired",
        "declines",
      ]),
    )
    .option("--out <file>", "file for the receipt")
    .option("-y, --yes", "pay without asking first")
    .action(action(check));

  command.command("checks").description("list your checks").action(action(showChecks));

  command
    .command("finish")
    .description("finish every check that has a reply or is past its deadline, and print the new results")
    .option("-y, --yes", "pay for those that have a consent")
    .action(action(finishAll));

  command.command("cancel <id>").description("end an unpaid check").action(action(cancel));

  command
    .command("erase <id>")
    .description("delete a check with its answer and keys")
    .option("-y, --yes", "confirm that it can't be undone")
    .action(action(erase));

  withIdentityOptions(withStatementOptions(command.command("ask [query]")))
    .description(
      "draft a query and request the subject's consent. With --consent, pay and send it to the data provider",
    )
    .option("--url <url>", "the data provider's URL")
    .option("--dataset <id>", "dataset, if the provider has several")
    .option("--subject <file>", "the subject's card, from quorate subject card")
    .option("--token <token>", "symbol or address of the token to pay in (default: the network's)")
    .option("--max-price <amount>", "maximum price")
    .option("--asker-name <text>", "your name, as the person sees it")
    .option("--label <text>", "private label for the query")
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
    .description("show the status of your queries, including those from the SDK")
    .action(action(status));

  command
    .command("answer <query>")
    .description("wait for the answer, or get a refund if none comes")
    .option("--wait <duration>", "how long to wait (default: until it's answered or late)")
    .option("--without-proof", "accept an answer even if no RPC endpoint still has its proof")
    .action(
      action(async (context, query: string, options: AnswerOptions) => {
        await answer(context, findQueryId(context, query), options);
      }),
    );

  command
    .command("receipt <query>")
    .description("create a receipt that proves the answer to others")
    .option("--out <file>", "file for the receipt (default: standard output)")
    .option("--challenge <text>", "the verifier's challenge, which you sign to prove that you asked")
    .action(
      action(async (context, query: string, options: { out?: string; challenge?: string }) => {
        const queryId = findQueryId(context, query);
        const { proofs, sdk } = await loadQueries();
        if (options.challenge !== undefined) proofs.checkChallengeDestination(options.challenge);
        const client = await connectQueries(context, queryId);
        const receipt = await sdk.getAsker(client).receipt(queryId);
        const keyRisk = proofs.findKeyRisk(receipt, sdk.getTrustedProofs(client.network).verificationKeys);
        if (keyRisk !== undefined) context.output.warn(proofs.describeKeyRisk(keyRisk));

        const signature =
          options.challenge === undefined
            ? undefined
            : await (await context.messageSigner()).signMessage({
                message: proofs.challengeMessage(receipt, options.challenge),
              });
        const json = proofs.receiptToJson(receipt);
        if (options.out !== undefined) safeWriteFile(options.out, `${JSON.stringify(json, null, 2)}\n`);
        const signatureLines = signature === undefined ? [] : [`Signature of the challenge: ${signature}`];
        context.output.result(
          { queryId, file: options.out, receipt: json, signature },
          options.out === undefined
            ? [JSON.stringify(json, null, 2), ...signatureLines]
            : [
                `Receipt in ${options.out}. Whoever gets it sees the query and the answer, and can pass them on.`,
                ...signatureLines,
              ],
        );
      }),
    );

  withIdentityOptions(command.command("verify <file>"))
    .description("verify someone's receipt")
    .requiredOption("--provider <address...>", "data providers you trust")
    .option(
      "--expect <file>",
      "statement it must prove, from a statement, request or earlier receipt. The date is ignored",
    )
    .option("--max-age <duration>", "how old the answer may be", "30d")
    .option("--as <name>", "your name. Creates a challenge for the asker to sign, or checks that it names you")
    .option("--challenge <text>", "challenge that the asker signed, with --signature")
    .option("--signature <hex>", "the asker's signature")
    .option("--market <address>", "market you trust (default: your network's)")
    .option("--rpc <url...>", "JSON-RPC URLs of its chain (default: your network's)")
    .option("--accept-test-keys", "accept a testnet's test keys, although anyone can forge their proofs")
    .option("--offline", "check only the proof, not that the answer was recorded on chain")
    .action(action(verify));
}

async function prepare(context: Context, options: AskOptions): Promise<void> {
  const { output } = context;
  const { url, subject } = options;
  if (url === undefined || subject === undefined) {
    throw new FatalError(
      "USAGE_QUERY",
      "To start a query, give the data provider with --url, the person's card with --subject, and what you " +
        "want to know. To continue with one, use quorate query ask 0x… --consent FILE",
    );
  }

  const { proofs, sdk } = await loadQueries();
  const { askerName, label } = options;
  for (const [option, text = ""] of Object.entries({ "--label": label, "--asker-name": askerName })) {
    if (text.length <= sdk.MAX_QUERY_LABEL) continue;
    throw new FatalError(
      "USAGE_LABEL",
      `${option} has ${text.length} characters. Write at most ${sdk.MAX_QUERY_LABEL}.`,
    );
  }

  const identity = parseIdentityDocument(options);
  const { network } = context.network();
  const site = { chainId: network.chainId, market: requireQueryMarket(context) };
  const card = fromFile(subject, "card", (json) => sdk.parseSubjectCard(json, site));
  const dataset = await loadDataset(context, url, options.dataset ?? card.dataset);
  const now = Math.floor(Date.now() / 1_000);
  const statement = parseStatementOptions(options, (input) => sdk.buildStatement(input, dataset.definition, now));
  output.step(`the query: whether ${proofs.describeStatement(statement)}`);

  const client = await connectQueries(context);
  const named =
    (options.token ?? options.maxPrice) === undefined
      ? undefined
      : await chooseToken(context, options.token ?? network.token ?? dataset.offers[0]?.token);
  const maxPrice = options.maxPrice === undefined ? null : (named as Token).parse(options.maxPrice, "--max-price");

  output.progress("getting a one-time key and reading the chain");
  const parameters = { providerUrl: url, card, dataset, statement, papers: identity, maxPrice, askerName, label };
  const prepared = await sdk
    .requestConsent(client, { ...parameters, token: named?.address }, { signal: context.signal })
    .catch(async (error: unknown) => {
      if (!isQuorateError(error, "TOKEN_NOT_OFFERED")) throw error;
      const { token, price } = error.details as { token: Address; price: string };
      throw new FatalError(
        "USAGE_TOKEN",
        "The data provider doesn't take your token. An answer costs " +
          `${(await readToken(context, token)).format(BigInt(price))}. You haven't paid. ` +
          `To pay in that, use --token ${token}.`,
      );
    });

  const { queryId, request: json } = prepared;
  if (options.out !== undefined) safeWriteFile(options.out, `${JSON.stringify(json, null, 2)}\n`);
  const token = await readToken(context, prepared.offer.token);
  output.step(`prepared: ${prepared.statement}. An answer costs ${token.format(prepared.offer.price)}`);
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
          `Give ${options.out} to the person. It shows them the whole query, and they can agree or decline.`,
          `Next: ${context.next(`query ask ${queryId.slice(0, 10)} --consent FILE`)}`,
        ],
  );
}

async function ask(context: Context, queryId: Hex, options: AskOptions): Promise<void> {
  const { output, signal } = context;
  if (options.attribute !== undefined || options.statement !== undefined || options.url !== undefined) {
    throw new FatalError(
      "USAGE_QUERY",
      "You can't change a query once it's written. Leave out the statement and the provider.",
    );
  }

  requireConfirmable(context, options);
  const { sdk } = await loadQueries();
  const consent =
    options.consent === undefined
      ? undefined
      : fromFile(options.consent, "consent", (json) => sdk.parseConsentFile(json, queryId));
  const client = await connectQueries(context, queryId);

  const again = options.consent === undefined ? "" : " --consent FILE";
  const asked = await withResumeHint(context, `ask ${queryId}${again} --yes`, () =>
    sdk.startQuery(
      client,
      { queryId, consent },
      {
        signal,
        withoutKey: true,
        confirm({ quote, lacksKey }) {
          if (lacksKey) output.warn(NO_KEY_WARNING);
          return confirmQuote(context, quote, options.yes === true);
        },
        onEvent({ type }) {
          if (type === "quoting") output.progress("sending the query to the provider");
          if (type === "paying") showSending(context, "asking: the contract will hold your payment");
        },
      },
    ),
  );

  output.result(asked, [
    asked.resumed ? `Query ${queryId} was already asked, and you paid only once.` : `Asked, transaction ${asked.hash}.`,
    `Next: ${context.next(`query answer ${queryId.slice(0, 10)}`)}`,
  ]);
}

type AnswerOptions = { readonly wait?: string; readonly withoutProof?: boolean };

async function answer(context: Context, queryId: Hex, { wait, withoutProof = false }: AnswerOptions): Promise<void> {
  const { output } = context;
  const waitSeconds = wait === undefined ? undefined : parseDuration(wait, "--wait");
  const { sdk } = await loadQueries();
  const client = await connectQueries(context, queryId);

  const limit = new AbortController();
  const pending = new RetryableError(
    "QUERY_PENDING",
    `Query ${queryId} is not answered yet. The provider still has time. ` +
      `Check again with ${context.next(`query answer ${queryId.slice(0, 10)}`)}`,
  );
  const timer =
    waitSeconds === undefined
      ? undefined
      : setTimeout(() => limit.abort(pending), Math.min(waitSeconds * 1_000, 2 ** 31 - 1));

  try {
    const result = await withResumeHint(context, `answer ${queryId}`, () =>
      sdk.finishQuery(client, queryId, {
        signal: AbortSignal.any([context.signal, limit.signal]),
        withoutProof,
        withoutKey: true,
        onEvent(event) {
          if (event.type !== "status") return;
          const { stage, deadline = 0 } = event.view;
          // --wait limits the wait for the provider, not the refund.
          if (stage === "overdue") clearTimeout(timer);
          const until = new Date(deadline * 1_000).toISOString();
          output.progress(
            stage === "pending" ? `waiting for the data provider's proof, until ${until} at the latest` : stage,
          );
        },
      }),
    );

    if (result.keyWarning !== undefined) output.warn(result.keyWarning);
    if (!result.isProven)
      output.warn(
        "The proof of this answer wasn't verified. The data provider and an RPC endpoint together could have changed it.",
      );

    const { about } = (await client.queryStore.get(queryId)) as QueryRecord;
    output.result({ ...result, about }, [
      `${result.answer ? "True" : "False"}: ${result.statement}`,
      ...(about === undefined ? [] : [`It's about ${describePerson(about)}.`]),
    ]);
  } catch (error) {
    const hasTimedOut = limit.signal.aborted && !context.signal.aborted;
    if (!isQuorateError(error, "QUERY_EXPIRED")) throw hasTimedOut ? pending : error;

    const { details = {} } = error;
    const { offer } = (await client.queryStore.get(queryId)) as QueryRecord;
    const refund = (await readToken(context, offer.token)).format(BigInt(details.refunded ?? offer.price));
    throw new FatalError(
      "QUERY_EXPIRED",
      `The provider didn't answer query ${queryId} in time. You get your payment back, ${refund}, and the ` +
        `provider loses its bond. Withdraw it with ${context.next("account withdraw all --market queries")}`,
      { details },
    );
  } finally {
    clearTimeout(timer);
  }
}

/** Parses a file from someone else. Errors name the file. */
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
