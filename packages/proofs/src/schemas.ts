import * as questions from "@quorate/receipt-check/internal/questions";
import * as z from "zod";

/** Schema of a dataset's definition. */
export const datasetDefinitionSchema: z.ZodType<questions.DatasetDefinition> = z
  .unknown()
  .pipe(questions.datasetDefinitionSchema);
