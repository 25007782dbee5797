// The wording and encoding of questions.

export { describeStatement } from "./describe.ts";
export { encodeStatement, parseStatement, type Statement } from "./statement.ts";
