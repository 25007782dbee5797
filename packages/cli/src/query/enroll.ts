import { text } from "node:stream/consumers";
import { hasPrivateSignatures, isQuorateError } from "@quorate/core/internal";
import type { SubjectClient } from "@quorate/sdk/queries";
import { readPassphrase } from "../account/passphrase.ts";
import type { Context } from "../framework/context.ts";
import { loadQueries } from "./queries.ts";
import { activateRecoveryKey, readRecoveryKeys, reservePendingKey } from "./recovery-keys.ts";
import { getSubjectClient, type KnownDataProvider } from "./subject-files.ts";

type Enrolled = Awaited<ReturnType<SubjectClient["enrol"]>>;

/** Enrolls with a code. It makes a recovery key if one is wanted, or if others may see the account's signatures. */
export async function enroll(
  context: Context,
  domain: KnownDataProvider,
  enrollment: Parameters<SubjectClient["enrol"]>[0],
  wantsNewKey: boolean,
): Promise<Enrolled & { readonly recoveryKey?: string }> {
  const { current } = await readRecoveryKeys(context, domain.provider);
  const hasKey = current !== undefined || hasPrivateSignatures(await context.messageSigner());
  if (hasKey && !wantsNewKey) {
    const subject = await getSubjectClient(context, domain);
    return await context.sending(() => subject.enrol(enrollment));
  }

  const { proofs } = await loadQueries();
  // The old key stays in use until the data provider has taken the new one.
  const recoveryKey = await context.sending(() =>
    reservePendingKey(context, domain.provider, proofs.generateRecoveryKey()),
  );
  const subject = await getSubjectClient(context, domain, recoveryKey);
  return await context.sending(async () => {
    try {
      const enrolled = await subject.enrol(enrollment);
      await activateRecoveryKey(context, domain.provider, recoveryKey);
      return { ...enrolled, recoveryKey };
    } catch (error) {
      const isRefused = isQuorateError(error, "CANNOT_ANSWER") || isQuorateError(error, "SUBJECT_REFUSED");
      if (!isRefused)
        context.output.warn(`The data provider may have taken your new recovery key. Save it: ${recoveryKey}`);
      throw error;
    }
  });
}

/** Reads a recovery key from the terminal or standard input, and stores it if the data provider knows it. */
export async function recover(context: Context, domain: KnownDataProvider): Promise<Enrolled> {
  const terminal = { input: process.stdin, output: process.stderr };
  const recoveryKey = process.stdin.isTTY
    ? await readPassphrase({ terminal }, "Recovery key: ", context.signal)
    : await text(process.stdin);

  const subject = await getSubjectClient(context, domain, recoveryKey);
  return await context.sending(async () => {
    const enrolled = await subject.enrol({});
    await activateRecoveryKey(context, domain.provider, recoveryKey.trim().toUpperCase());
    return enrolled;
  });
}
