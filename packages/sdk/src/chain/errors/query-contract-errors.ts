import type { ContractErrorRow } from "./contract-errors.ts";

const LIFE = "protocol/queries.md#life-of-a-query";

/**
 * Explanations of the query market's own custom errors. Those that it shares with the job market are in
 * `contractErrors`.
 */
export const queryContractErrors: Readonly<Record<string, ContractErrorRow>> = {
  AlreadyAsked: {
    code: "QUESTION_ALREADY_ASKED",
    reason: "This query was already asked, and can only be asked once",
    advice: "Follow the existing query, or prepare a new one.",
    retry: false,
    docsPath: LIFE,
  },
  AnswerTooLate: {
    code: "ANSWER_TOO_LATE",
    reason: "The query's deadline has passed",
    advice: "It's too late to answer. The asker gets their payment back, and the provider loses its bond.",
    retry: false,
    docsPath: LIFE,
  },
  CipherOutOfRange: {
    code: "CIPHER_OUT_OF_RANGE",
    reason: "The cipher isn't a field element",
    advice: "Send the proof's own signals.",
    retry: false,
  },
  DatasetExists: {
    code: "DATASET_EXISTS",
    reason: "The account has already registered this definition",
    advice: "Publish to the existing dataset. A new dataset needs a different definition.",
    retry: false,
  },
  NotAnswered: {
    code: "QUESTION_NOT_ANSWERED",
    reason: "The query has no answer",
    advice: "Wait for the answer. If the query has expired, there won't be one.",
    retry: true,
    docsPath: LIFE,
  },
  NotAsker: {
    code: "NOT_ASKER",
    reason: "Only the asker named in the quote can ask",
    advice: "Use the asker's wallet.",
    retry: false,
  },
  NotDatasetProvider: {
    code: "NOT_DATASET_PROVIDER",
    reason: "The dataset belongs to another provider",
    advice: "Use the wallet of the dataset's provider, and check the dataset and provider in the quote.",
    retry: false,
  },
  NotPoseidon: {
    code: "NOT_POSEIDON",
    reason: "The given contract doesn't compute the two-input Poseidon hash",
    advice: "Deploy circomlib's Poseidon contract and give its address.",
    retry: false,
  },
  NotPublisher: {
    code: "NOT_PUBLISHER",
    reason: "Only the dataset's provider and publisher can publish and revoke its roots",
    advice: "Use one of their keys, or name this one with `setPublisher`.",
    retry: false,
  },
  NotYetExpirable: {
    code: "QUESTION_NOT_YET_EXPIRABLE",
    reason: "Before the deadline, only the provider can end the query",
    advice: "Wait for the deadline.",
    retry: true,
    docsPath: LIFE,
  },
  NullifierOutOfRange: {
    code: "NULLIFIER_OUT_OF_RANGE",
    reason: "The nullifier isn't a field element",
    advice: "Send the proof's own signals.",
    retry: false,
  },
  NullifierUsed: {
    code: "NULLIFIER_USED",
    reason: "This use of the record is spent",
    advice: "Prove with another index of the record's budget.",
    retry: false,
  },
  ProofRefused: {
    code: "PROOF_REFUSED",
    reason: "The verifier says that the proof is wrong",
    advice: "Prove again from the quote's root and query. Nothing was paid.",
    retry: false,
  },
  ProviderIsAsker: {
    code: "PROVIDER_IS_ASKER",
    reason: "A provider cannot ask itself",
    advice: "Ask with another account.",
    retry: false,
  },
  QueryOutOfRange: {
    code: "QUERY_OUT_OF_RANGE",
    reason: "The query is zero or isn't a field element",
    advice: "Make the query with this package. Don't use this quote.",
    retry: false,
  },
  QuestionNotPending: {
    code: "QUESTION_NOT_PENDING",
    reason: "The query was never asked, or has ended",
    advice: "Check its status.",
    retry: false,
    docsPath: LIFE,
  },
  QuoteExpired: {
    code: "QUOTE_EXPIRED",
    reason: "The quote has expired",
    advice: "You haven't paid. Prepare the query again, with a new consent.",
    retry: true,
    docsPath: LIFE,
  },
  QuoteMismatch: {
    code: "QUOTE_NOT_OF_QUESTION",
    reason: "The query was asked with another quote, or its answer has another nullifier",
    advice: "Take the quote from the query's QuestionAsked event, the nullifier from QuestionAnswered.",
    retry: false,
  },
  QuoteNotSigned: {
    code: "QUOTE_NOT_SIGNED",
    reason: "Nobody authorized by the provider has signed this quote",
    advice:
      "Get another quote. The signature may be wrong, or the bond would cut into the reserve. " +
      "Or the agent's authorization has expired, or doesn't cover this bond and window.",
    retry: false,
  },
  RootIsCurrent: {
    code: "ROOT_IS_CURRENT",
    reason: "This is already the dataset's current root",
    advice: "There's nothing left to do.",
    retry: false,
  },
  RootIsRevoked: {
    code: "ROOT_IS_REVOKED",
    reason: "The root was permanently revoked",
    advice: "Publish a root of corrected records.",
    retry: false,
  },
  RootNotAskable: {
    code: "ROOT_NOT_ASKABLE",
    reason: "Nobody can ask about this root: it's unknown, revoked, or was replaced too long ago",
    advice: "You haven't paid. Prepare the query again, about the current root.",
    retry: false,
    docsPath: LIFE,
  },
  RootOutOfRange: {
    code: "ROOT_OUT_OF_RANGE",
    reason: "The root is zero or isn't a field element",
    advice: "Publish the root of a tree of records.",
    retry: false,
  },
  UnknownDataset: {
    code: "DATASET_UNKNOWN",
    reason: "Nobody registered this dataset",
    advice: "Check its id and the query market's address.",
    retry: false,
  },
  UnknownRoot: {
    code: "ROOT_UNKNOWN",
    reason: "The root was never published",
    advice: "Name a root that the dataset published.",
    retry: false,
  },
  UseAnswerTo: {
    code: "ANSWER_WITHOUT_QUOTE",
    reason: "The query is answered, but nothing in this call says who asked or which proof was used",
    advice: "Use `readAnswerTo` with the query's quote and nullifier. Contracts call answerTo.",
    retry: false,
    docsPath: "integrate/contracts.md#read-a-querys-answer",
  },
  VerifierChanged: {
    code: "VERIFIER_CHANGED",
    reason: "The verifier's code doesn't match the quote",
    advice: "Don't use this quote. There's no telling what its verifier proves.",
    retry: false,
  },
  VerifierFailed: {
    code: "VERIFIER_FAILED",
    reason: "The verifier reverted, or did not answer with one word of 0 or 1",
    advice: "The proof is malformed, or the verifier is broken. Nothing was paid.",
    retry: false,
  },
  VerifierWithoutCode: {
    code: "VERIFIER_WITHOUT_CODE",
    reason: "The quote's verifier isn't a contract",
    advice: "Don't use this quote.",
    retry: false,
  },
  WrongKey: {
    code: "ANSWER_KEY_WRONG",
    reason: "The key doesn't decrypt the answer",
    advice: "Use the decryption key (answer key) for this query.",
    retry: false,
  },
};
