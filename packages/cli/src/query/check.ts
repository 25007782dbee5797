import { FatalError, type Hex, shellWord } from "@quorate/core/internal";
import type { CheckResult, StartCheckParameters, StartedCheck } from "@quorate/sdk";
import type { CheckHooks } from "@quorate/sdk/internal";
import type { TestPersonName } from "@quorate/sdk/internal/checks";
import type { NamedPerson } from "@quorate/sdk/internal/queries";
import { openCommandConnection } from "../chain/command-connection.ts";
import { showSending } from "../chain/show-waits.ts";
import { chooseToken } from "../chain/token.ts";
import { type Context, requireQueryMarket } from "../framework/context.ts";
import { parseDuration } from "../input/units.ts";
import { safeWriteFile } from "../state/atomic-write.ts";
import { describePerson } from "./describe-person.ts";
import { confirmQuote, requireConfirmable, withResumeHint } from "./paying.ts";
import { loadQueries } from "./queries.ts";
import {
  type IdentityOptions,
  parseIdentityDocument,
  parseStatementOptions,
  type StatementOptions,
} from "./statement-options.ts";

type QuestionOptions = StatementOptions &
  IdentityOptions & {
    readonly url?: string;
    readonly dataset?: Hex;
    readonly token?: string;
    readonly maxPrice?: string;
    readonly askerName?: string;
    readonly expiresIn?: string;
    readonly testPerson?: TestPersonName;
  };

type CheckOptions = QuestionOptions & { readonly out?: string; readonly yes?: boolean };

const ENDINGS = {
  pending: "The person hasn't replied yet. You haven't paid.",
  canceled: "The check was canceled. You haven't paid.",
  declined: "The person declined. You haven't paid.",
  expired: "The check expired. You haven't paid. Start a new one.",
  unanswered: "The data provider gave no answer, which isn't a no. Any payment is back in your balance for queries.",
} as const;

/** `quorate query check`: from a question to its verified answer. */
export async function check(context: Context, given: string | undefined, options: CheckOptions): Promise<void> {
  const { output, signal } = context;
  const { out, yes = false, ...question } = options;
  await loadQueries();

  const isResumed = given !== undefined && Object.keys(question).length === 0;
  const target = isResumed ? given : { ...(await parseQuestion(context, question)), id: given };
  requireConfirmable(context, options);
  requireQueryMarket(context);

  const resume = (): string => `check ${shellWord(id)}${yes ? " --yes" : ""}${out ? ` --out ${shellWord(out)}` : ""}`;
  let person = typeof target === "string" ? undefined : target.identityDocument;
  const checks: CheckHooks = {
    async onLoaded(started, identityDocument) {
      person ??= identityDocument;
      output.step(`check ${started.id}: whether ${started.statement}`);
      if (question.testPerson === undefined) await showLink(context, started);
    },
    confirm: ({ quote }) => confirmQuote(context, quote, yes, context.next(`query ${resume()}`)),
    onBusy: () => output.step("the data provider is busy: trying again until the deadline"),
    onEvent({ type }) {
      if (type === "quoting") output.step("the person consented");
      if (type === "paying") showSending(context, "asking: the contract will hold your payment");
      if (type === "asked") output.progress("waiting for the data provider's proof");
    },
  };

  const connection = await openCommandConnection(context, { checks });
  const id = typeof target === "string" ? target : (await connection.startCheck(target, { signal })).id;
  const result = await withResumeHint(context, resume(), () => connection.finishCheck(id, { signal }));
  showResult(context, result, person, out);
}

async function parseQuestion(context: Context, options: QuestionOptions): Promise<StartCheckParameters> {
  const { url, dataset, askerName, expiresIn, testPerson, maxPrice = null } = options;
  const { testPeople } = await import("@quorate/sdk/internal/checks");
  const statement = parseStatementOptions(options, (input) => input);

  const identity = parseIdentityDocument(options) ?? (testPerson && testPeople[testPerson]);
  if (identity === undefined) {
    throw new FatalError(
      "USAGE_PAPERS",
      "Say who it's about with --name, --birth-date and --document, as on their ID.",
    );
  }

  const expiresInS = expiresIn === undefined ? undefined : parseDuration(expiresIn, "--expires-in");
  const token =
    options.token === undefined && maxPrice === null ? undefined : await chooseToken(context, options.token);
  const price = {
    token: token?.address,
    maxPrice: token && maxPrice !== null ? token.parse(maxPrice, "--max-price") : null,
  };
  return {
    statement,
    identityDocument: identity,
    providerUrl: url,
    dataset,
    ...price,
    askerName,
    expiresInS,
    answerAs: testPerson,
  };
}

/** The link goes to standard error in every mode, since the command can't finish without it. */
async function showLink({ output }: Context, { id, url, deadline }: StartedCheck): Promise<void> {
  if (output.json) {
    process.stderr.write(`${JSON.stringify({ id, url, deadline })}\n`);
    return;
  }

  const { default: encodeQR } = await import("qr");
  process.stderr.write(
    `\n${encodeQR(url, "ascii")}\nHave the person scan this code, or send them the link:\n${url}\n\n`,
  );
  output.progress(`waiting for their consent, until ${new Date(deadline * 1_000).toISOString()}`);
}

function showResult(
  { output }: Context,
  result: CheckResult,
  person: NamedPerson | undefined,
  file: string | undefined,
): void {
  if (result.receipt === undefined) {
    const { id, status, isCanceled } = result;
    throw new FatalError("CHECK_NOT_ANSWERED", ENDINGS[isCanceled ? "canceled" : status], { details: { id, status } });
  }

  if (result.keyWarning !== undefined) output.warn(result.keyWarning);
  if (file !== undefined) safeWriteFile(file, `${JSON.stringify(result.receipt, null, 2)}\n`);
  output.result({ ...result, file }, [
    result.status === "yes" ? `True: ${result.statement}` : `False: it is not true that ${result.statement}`,
    `The proof is verified.${file === undefined ? "" : ` Its receipt is in ${file}.`}`,
    person === undefined
      ? "Its ID details were deleted when it ended. To confirm whom it's about, verify its receipt with them."
      : `It's about ${describePerson(person)}.`,
  ]);
}
