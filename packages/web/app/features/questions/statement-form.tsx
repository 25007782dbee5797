import { localDay } from "@quorate/core/internal";
import { AS_OF_TOLERANCE_S, asOfDay, type DatasetDefinition, type ScorecardDefinition } from "@quorate/proofs/internal";
import type { ReactNode } from "react";
import { translateLabel } from "../../parts/statements.ts";
import { Button, Note, Select, TextField } from "../../ui/index.ts";
import {
  type ClauseDraft,
  createExampleClauses,
  type DraftProps,
  type FieldErrors,
  isRange,
  listTopics,
  relations,
} from "./ask-draft.ts";
import styles from "./questions.module.css";

const MAX_CLAUSES = 4;
const DAY_S = 86_400;

type FormProps = DraftProps & { readonly errors: FieldErrors };

/** Fields for a statement about what a dataset defines. */
export function StatementForm({
  draft,
  update,
  errors,
  definition,
}: FormProps & { readonly definition: DatasetDefinition }): ReactNode {
  const topics = listTopics(definition);
  const topic = topics.find(({ id }) => id === draft.topic) ?? topics[0];
  if (topic === undefined) return;
  const about = (
    <Select
      label="About"
      value={topic.id}
      onChange={(id) => update({ topic: id, clauses: [], cutoff: "" })}
      options={topics.map((one) => ({
        id: one.id,
        label: translateLabel(one.kind === "attribute" ? one.attribute.name : one.scorecard.name),
      }))}
    />
  );
  if (topic.kind === "scorecard") {
    return (
      <>
        {about}
        <Scorecard scorecard={topic.scorecard} draft={draft} update={update} errors={errors} />
      </>
    );
  }
  const { unit, description } = topic.attribute;
  const field = (label: string, name: "value" | "high"): ReactNode => (
    <TextField
      label={label}
      value={draft[name]}
      error={errors[name]}
      onChange={(text) => update({ [name]: text })}
      inputMode="decimal"
      {...(unit === "" ? {} : { unit })}
    />
  );
  return (
    <div className="stack-tight">
      <div className="grid-3">
        {about}
        <Select
          label="Comparison"
          value={draft.relation}
          onChange={(relation) => update({ relation })}
          options={relations}
        />
        {field(isRange(draft.relation) ? "From" : "Value", "value")}
        {isRange(draft.relation) ? field("To", "high") : undefined}
      </div>
      <p className="soft small">{translateLabel(description)}</p>
    </div>
  );
}

/** The statement's date. It must be within a day of today, unless the dataset has history. */
export function DayField({ draft, update, errors, history }: FormProps & { readonly history: boolean }): ReactNode {
  const now = Math.floor(Date.now() / 1000);
  const today = localDay(now);
  if (history) {
    return (
      <TextField
        label="On which day?"
        hint="Today or earlier."
        type="date"
        error={errors.day}
        value={draft.day === "" ? today : draft.day}
        onChange={(day) => update({ day: day === today ? "" : day })}
      />
    );
  }
  return (
    <Select
      label="On which day?"
      error={errors.day}
      value={draft.day === "" ? today : draft.day}
      onChange={(day) => update({ day: day === today ? "" : day })}
      options={[
        { id: today, label: "Today" },
        { id: localDay(now - DAY_S), label: "Yesterday" },
        { id: localDay(now + DAY_S), label: "Tomorrow" },
      ].filter(({ id }) => Math.abs(asOfDay(id, now) - now) <= AS_OF_TOLERANCE_S)}
    />
  );
}

function Scorecard({
  scorecard,
  draft,
  update,
  errors,
}: FormProps & { readonly scorecard: ScorecardDefinition }): ReactNode {
  const { clauses } = draft;
  const replace = (index: number, change: Partial<ClauseDraft>): void =>
    update({ clauses: clauses.map((clause, n) => (n === index ? { ...clause, ...change } : clause)) });
  const fillIn = (): void => {
    const example = createExampleClauses(scorecard);
    update({ clauses: example, cutoff: String(example.length) });
  };
  return (
    <div className="stack">
      <p className="soft small">{translateLabel(scorecard.description)}</p>
      <p>
        This question combines several numbers. Each rule multiplies them, adds them up, and gives points if the sum is
        high enough. The answer is yes if there are enough points.
      </p>
      {clauses.map((clause, index) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: clauses have no identity but their place
        <section key={index} className={styles.clause} aria-label={`Rule ${index + 1}`}>
          <div className="row-apart">
            <h3>Rule {index + 1}</h3>
            <Button
              isSmall
              kind="quiet"
              onPress={() => update({ clauses: clauses.filter((_, n) => n !== index) })}
              aria-label={`Remove rule ${index + 1}`}
            >
              Remove
            </Button>
          </div>
          <div className="grid-3">
            {scorecard.fields.map((field) => (
              <TextField
                key={field.name}
                label={`${translateLabel(field.name)} ×`}
                hint={field.unit === "" ? "empty means 0" : `in ${field.unit}, empty means 0`}
                inputMode="decimal"
                value={clause.coefficients[field.name] ?? ""}
                error={errors[`${index}.coefficients.${field.name}`]}
                onChange={(text) => replace(index, { coefficients: { ...clause.coefficients, [field.name]: text } })}
              />
            ))}
            <TextField
              label="adds up to at least"
              inputMode="decimal"
              value={clause.atLeast}
              error={errors[`${index}.atLeast`]}
              onChange={(text) => replace(index, { atLeast: text })}
            />
            <TextField
              label="and then gives"
              unit="points"
              inputMode="numeric"
              value={clause.weight}
              error={errors[`${index}.weight`]}
              onChange={(weight) => replace(index, { weight })}
            />
          </div>
        </section>
      ))}
      {errors.clauses && (
        <Note tone="warn">
          <p>{errors.clauses}</p>
        </Note>
      )}
      <div className="row">
        <Button
          isSmall
          isDisabled={clauses.length >= MAX_CLAUSES}
          onPress={() => update({ clauses: [...clauses, { coefficients: {}, atLeast: "", weight: "1" }] })}
        >
          Add a rule
        </Button>
        <Button isSmall kind="quiet" onPress={fillIn}>
          Use an example
        </Button>
        <span className="soft small">At most {MAX_CLAUSES}.</span>
      </div>
      <TextField
        label="Points needed for a yes"
        unit="points"
        inputMode="numeric"
        value={draft.cutoff}
        error={errors.cutoff}
        onChange={(cutoff) => update({ cutoff })}
        hint="If each rule gives one point, enter the number of rules to require them all."
      />
    </div>
  );
}
