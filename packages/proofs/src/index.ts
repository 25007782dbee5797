export * from "@quorate/receipt-check/questions";
export * from "./changes.ts";
export * from "./consent.ts";
export * from "./create-receipt.ts";
export * from "./inputs.ts";
export {
  type AnsweredQuestion,
  combineAnswers,
  type Knowledge,
  type KnowledgeParameters,
  type Revealed,
  rankThreshold,
} from "./internal/combine-answers.ts";
export {
  ALL_VALUES,
  countValues,
  type Interval,
  type KnownAnswer,
  listAttributes,
  remainingValues,
} from "./knowledge.ts";
export * from "./query.ts";
export * from "./record.ts";
export * from "./recovery-key.ts";
export * from "./review.ts";
export {
  attributeDefinitionSchema,
  datasetDefinitionSchema,
  scorecardDefinitionSchema,
  statementSchema,
} from "./schemas.ts";
export * from "./subject.ts";
export * from "./tree.ts";
