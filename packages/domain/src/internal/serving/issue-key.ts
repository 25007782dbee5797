import { generateEncryptionKeyPair, type QuestionKey, questionKeyTypes, typedDomain } from "@quorate/core/internal";
import { hasShare } from "@quorate/service/internal";
import { domainError, type KeyRequest, type SignedQuestionKey } from "@quorate/wire/internal";
import { isZeroAddress } from "../chain/chain-reader.ts";
import { servesAsker } from "./askers.ts";
import { getDataset, type QuoteContext } from "./quote-context.ts";

const SUBJECT_KEY_LIFETIME_S = 600;

/** Creates, signs and stores a one-time encryption key. */
export async function issueKey(
  ports: QuoteContext,
  { dataset: wanted, asker }: KeyRequest,
  source: string,
): Promise<SignedQuestionKey> {
  const { identity, policy, signer, questions, domain } = ports;
  const { provider } = identity;
  const dataset = getDataset(ports, wanted);
  const now = ports.now();

  if (!isZeroAddress(asker) && !servesAsker(policy.askers, asker)) {
    ports.logger.info("key_refused", { asker, code: "ASKER_REFUSED" });
    throw domainError("CANNOT_ANSWER", `This data provider doesn't answer ${asker}. Ask its operator to list you.`);
  }

  const { openKeys: most, openKeysPerSource: mostOfSource } = policy.limits;
  // Key requests are unauthenticated, and askers hold their keys for a day, so subjects get a separate quota.
  const open = questions.openKeys(isZeroAddress(asker) ? "subjects" : "askers", source, now);
  if (!hasShare({ most, mostOfSource }, open.all, open.ofSource))
    throw domainError("TOO_MANY_KEYS", "Too many one-time keys are open. Use the ones you have, or wait.");

  const { publicKey, privateKey } = generateEncryptionKeyPair();
  const key: QuestionKey = {
    provider,
    asker,
    dataset: dataset.dataset,
    encryptionKey: publicKey,
    // A subject's message follows immediately, while a question has to wait for consent.
    expiry: now + (isZeroAddress(asker) ? Math.min(policy.keyLifeS, SUBJECT_KEY_LIFETIME_S) : policy.keyLifeS),
  };

  const signature = await signer.signTypedData({
    domain: typedDomain(domain),
    types: questionKeyTypes,
    primaryType: "QuestionKey",
    message: key,
  });

  questions.addKey({ publicKey, privateKey, datasetId: dataset.id, asker, expiry: key.expiry, source });
  ports.onStep?.("key-stored");
  return { key, signature };
}
