import * as questions from "@quorate/receipt-check/internal/questions";
import * as z from "zod";

// These schemas have zod's methods, so that programs can compose them. The ones in `@quorate/receipt-check` don't.

/** Schema of an attribute in a dataset's definition. */
export const attributeDefinitionSchema: z.ZodType<questions.AttributeDefinition> = z
  .unknown()
  .pipe(questions.attributeDefinitionSchema);

/** Schema of a scorecard in a dataset's definition. */
export const scorecardDefinitionSchema: z.ZodType<questions.ScorecardDefinition> = z
  .unknown()
  .pipe(questions.scorecardDefinitionSchema);

/** Schema of a dataset's definition. */
export const datasetDefinitionSchema: z.ZodType<questions.DatasetDefinition> = z
  .unknown()
  .pipe(questions.datasetDefinitionSchema);

/** Schema of a statement in JSON. */
export const statementSchema: z.ZodType<questions.Statement> = z.unknown().pipe(questions.statementSchema);
