import { existsSync } from "node:fs";
import { join } from "node:path";
import {
  type Address,
  addressSetting,
  FatalError,
  type Hex,
  hashSetting,
  isQuorateError,
  urlSetting,
} from "@quorate/core/internal";
import { fileSubjectStore } from "@quorate/sdk/node";
import type { SubjectClient } from "@quorate/sdk/queries";
import * as z from "zod";
import type { Context } from "../framework/context.ts";
import { parseFile } from "../input/json-file.ts";
import { getPrivateSigner } from "../signer/private-signer.ts";
import { safeWriteFile } from "../state/atomic-write.ts";
import { getFileSecrets, loadQueries } from "./queries.ts";
import { activateRecoveryKey, readRecoveryKeys } from "./recovery-keys.ts";

/** A data provider that the subject has used. */
export type KnownDataProvider = {
  readonly provider: Address;
  readonly url: string;
  /** Default: the provider's only dataset. */
  readonly dataset?: string | undefined;
};

const dataProvidersSchema = z.strictObject({
  version: z.literal(1),
  providers: z.array(
    z.strictObject({
      provider: addressSetting,
      url: urlSetting,
      dataset: hashSetting.optional(),
    }),
  ),
});

function subjectFolder(context: Context): string {
  return join(context.home, "subject", context.address().toLowerCase());
}

/**
 * The data providers that the selected key has used as a subject.
 *
 * @throws FatalError `CONFIG_INVALID`
 */
function readKnownDataProviders(context: Context): readonly KnownDataProvider[] {
  const file = join(subjectFolder(context), "providers.json");
  if (!existsSync(file)) return [];
  try {
    return dataProvidersSchema.parse(parseFile(file)).providers;
  } catch (error) {
    throw new FatalError("CONFIG_INVALID", `${file} is not usable. Repair it, or name provider and URL again.`, {
      cause: error,
    });
  }
}

/** Saves a data provider, replacing any earlier entry for it. */
export function rememberDataProvider(context: Context, domain: KnownDataProvider): void {
  const others = readKnownDataProviders(context).filter(
    ({ provider }) => provider.toLowerCase() !== domain.provider.toLowerCase(),
  );
  const text = `${JSON.stringify({ version: 1, providers: [...others, domain] }, null, 2)}\n`;
  safeWriteFile(join(subjectFolder(context), "providers.json"), text);
}

/**
 * Selects a data provider by address, or the only known one.
 *
 * @throws FatalError `USAGE_DOMAIN`
 */
export function chooseDataProvider(context: Context, provider: string | undefined): KnownDataProvider {
  const known = readKnownDataProviders(context);
  const [found, ...others] = known.filter(
    (domain) => provider === undefined || domain.provider.toLowerCase() === provider.toLowerCase(),
  );
  if (found !== undefined && others.length === 0) return found;
  if (known.length === 0 && provider === undefined) {
    throw new FatalError(
      "USAGE_DOMAIN",
      "You aren't enrolled with a data provider yet. Get the address, the URL and a code from yours, then: " +
        `${context.next("subject enroll CODE --provider 0x… --url https://…")}`,
    );
  }
  throw new FatalError(
    "USAGE_DOMAIN",
    found === undefined
      ? "This key hasn't been used with that data provider. Name it once with its address and URL: " +
          "quorate subject card --provider 0x… --url https://…"
      : `This key is used with ${known.length} data providers: ` +
          `${known.map((domain) => domain.provider).join(", ")}. Name one with --provider.`,
  );
}

/**
 * The subject's secret for a data provider: from their recovery key if they have one, else from the account's signature.
 *
 * @throws FatalError `SIGNATURE_NOT_PRIVATE`, `KEY_STORE_DAMAGED`
 */
export async function getSubjectSecret(context: Context, provider: Address): Promise<Uint8Array> {
  const { proofs } = await loadQueries();
  const { current } = await readRecoveryKeys(context, provider);
  if (current !== undefined) return proofs.recoverSubjectSecret(current);

  const account = await getPrivateSigner(
    context,
    "use a recovery key: quorate subject recover takes yours, and quorate subject enroll with a new code makes one",
  );
  return await proofs.deriveSubjectSecret(account, provider);
}

/**
 * Creates the subject client for the selected key and a data provider.
 *
 * @param recoveryKey - Takes the place of {@link getSubjectSecret}.
 */
export async function getSubjectClient(
  context: Context,
  domain: KnownDataProvider,
  recoveryKey?: string,
): Promise<SubjectClient> {
  if (recoveryKey === undefined) await tryPendingKey(context, domain);

  const { network } = context.network();
  const { proofs, sdk } = await loadQueries();
  const secret =
    recoveryKey === undefined
      ? await getSubjectSecret(context, domain.provider)
      : proofs.recoverSubjectSecret(recoveryKey);
  return sdk.createSubject({
    client: await context.queryReader(),
    secret,
    provider: domain.provider,
    providerUrl: domain.url,
    dataset: domain.dataset as Hex | undefined,
    store: fileSubjectStore({ directory: subjectFolder(context), ...(await getFileSecrets(context)) }),
    verifiers: sdk.getTrustedProofs(network).verifiers,
    signal: context.signal,
  });
}

/** Finishes an enrollment whose reply was lost. */
async function tryPendingKey(context: Context, domain: KnownDataProvider): Promise<void> {
  const { pending } = await readRecoveryKeys(context, domain.provider);
  if (pending === undefined) return;

  const subject = await getSubjectClient(context, domain, pending);
  try {
    await context.sending(async () => {
      await subject.enrol({});
      await activateRecoveryKey(context, domain.provider, pending);
    });
  } catch (error) {
    if (isQuorateError(error, "CANNOT_ANSWER")) return;
    throw error;
  }

  context.output.warn(
    "The data provider took your new recovery key, so this folder now uses it. " +
      `To see it: ${context.next(`subject recovery-keys --provider ${domain.provider}`)}`,
  );
}
