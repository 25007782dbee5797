/** Maximum size of a request body to a data provider. */
export const MAX_DOMAIN_BODY_BYTES: number = 98_304;

/** Maximum size of a sealed question or subject's message, before base64. */
export const MAX_SEALED_QUESTION_BYTES: number = 65_536;

/** Maximum size of a sealed reply to a subject, before base64. */
export const MAX_SEALED_REPLY_BYTES: number = 1_048_576;

/** Maximum size of a data provider's response. */
export const MAX_DOMAIN_ANSWER_BYTES: number = 2_097_152;

/** Maximum clock skew between a subject and the data provider, in seconds. */
export const MAX_SUBJECT_SKEW_S: number = 300;

/** Maximum records per reply to a subject. */
export const MAX_REPLY_RECORDS: number = 128;

/** Maximum audit log entries per reply to a subject. */
export const MAX_REPLY_AUDIT: number = 1_000;
