import { dateOf, type Receipt } from "@quorate/proofs";
import type { CheckedReceipt, CheckStep, JudgedReceipt } from "@quorate/receipt-check";
import { CircleAlert, CircleCheck, CircleDashed, CircleHelp } from "lucide-react";
import type { ReactNode } from "react";
import type { Address } from "viem";
import type { NetworkConfig } from "../../../src/config.ts";
import { useNames } from "../../connection/index.ts";
import { formatMoment } from "../../lib/format.ts";
import { Button, Card, CopyButton, Disclosure, Facts, Hash, Note, Wait } from "../../ui/index.ts";
import styles from "./check.module.css";
import { Trust } from "./terms-form.tsx";
import { adviceOf, headlineOf, type Whose } from "./words.ts";

/** What the check found, with what the receipt says. */
export function Checked({
  checked,
  network,
  trusted,
  onTrust,
  onRetry,
  isChecking,
  whose,
  name,
  children,
}: {
  readonly checked: JudgedReceipt;
  readonly network: NetworkConfig;
  readonly trusted: readonly Address[];
  readonly onTrust: (providers: readonly Address[]) => void;
  readonly onRetry: () => void;
  readonly isChecking: boolean;
  readonly whose: Whose;
  /** As typed by the reader. */
  readonly name: string;
  /** What else can be asked for. */
  readonly children?: ReactNode;
}): ReactNode {
  const { receipt, verdict } = checked;
  const headline = headlineOf(checked, whose);
  return (
    <>
      <Card>
        <div className="stack">
          {isChecking ? (
            <Wait>Checking it again</Wait>
          ) : (
            <Note tone={headline.tone}>
              <p className={styles.headline}>{headline.sentence}</p>
              <p>{headline.advice}</p>
              {headline.verdict === "unknown" ? (
                <Button isSmall onPress={onRetry}>
                  Check again
                </Button>
              ) : undefined}
            </Note>
          )}
          {isChecking || receipt === undefined || headline.answerSentence === undefined ? undefined : (
            <>
              <p className={headline.verdict === "accepted" ? styles.answer : undefined}>{headline.answerSentence}</p>
              <Details checked={checked} receipt={receipt} about={whose === "theirs" ? name : undefined} />
            </>
          )}
        </div>
      </Card>
      {receipt === undefined || verdict === "refused" ? undefined : (
        <Card title="Do you trust the data provider?">
          <Trust receipt={receipt} trusted={trusted} onChange={onTrust} />
        </Card>
      )}
      <Card>
        {children}
        <Disclosure title="How it was checked" isOpenAtFirst={verdict === "refused"}>
          <div className="stack-wide">
            <Steps steps={checked.steps} />
            <p className="soft small">
              The check runs in this browser, against {network.name} at {network.rpc.join(", ")}.
            </p>
            {checked.signals.length === 0 ? undefined : <Signals checked={checked} />}
          </div>
        </Disclosure>
      </Card>
    </>
  );
}

/** Who and what a confirmed receipt is about. */
function Details({
  checked,
  receipt,
  about,
}: {
  readonly checked: CheckedReceipt;
  readonly receipt: Receipt;
  /** Name of the person, once it's known to be theirs. */
  readonly about: string | undefined;
}): ReactNode {
  const { root, askerPresent } = checked;
  return (
    <Facts
      rows={[
        ["According to", <Account key="p" address={receipt.provider} />],
        [
          "Asked by",
          <span key="a">
            <Account address={receipt.asker} />{" "}
            <span className="soft small">
              {askerPresent
                ? "They signed your phrase."
                : "Anyone can copy a receipt, so this may not be the person showing it to you."}
            </span>
          </span>,
        ],
        ["On", dateOf(receipt.statement.asOf)],
        [
          "About",
          receipt.person === 0n
            ? "a record without ID details"
            : (about ?? "one person, whose ID details you haven't compared"),
        ],
        ...(root === undefined
          ? []
          : [
              [
                "Data published",
                root.supersededAt === 0
                  ? `${formatMoment(root.publishedAt)}, current`
                  : `${formatMoment(root.publishedAt)}, replaced on ${formatMoment(root.supersededAt)}`,
              ] as const,
            ]),
      ]}
    />
  );
}

/** The address comes first: anyone can give themselves any name. */
function Account({ address }: { readonly address: Address }): ReactNode {
  const { name, proof } = useNames()(address);
  return (
    <span>
      <Hash value={address} label="address" />{" "}
      {name === undefined ? undefined : proof === "signed" || proof === "claimed" ? (
        <span>
          They call themselves “<bdi>{name}</bdi>”.
        </span>
      ) : (
        name
      )}
    </span>
  );
}

/** Each step of the check with its outcome. */
export function Steps({ steps }: { readonly steps: readonly CheckStep[] }): ReactNode {
  return (
    <ol className={styles.steps} aria-label="Parts of the check">
      {steps.map((step) => (
        <li key={step.id} className={styles[stateOf(step)]}>
          {icons[stateOf(step)]}
          <div className="stack-tight">
            <h3>{step.title}</h3>
            <p className="soft">
              {step.words} {adviceOf(step)}
            </p>
            {step.code === undefined ? undefined : <code className="soft small">{step.code}</code>}
          </div>
        </li>
      ))}
    </ol>
  );
}

/** Trust is the visitor's to give: that it is missing is no fault of the receipt. */
function stateOf({ id, state }: CheckStep): CheckStep["state"] {
  return id === "provider" && state === "refused" ? "unknown" : state;
}

const icons = {
  passed: <CircleCheck size={20} role="img" aria-label="passed" />,
  refused: <CircleAlert size={20} role="img" aria-label="refused" />,
  unknown: <CircleHelp size={20} role="img" aria-label="not known" />,
  skipped: <CircleDashed size={20} role="img" aria-label="not looked at" />,
} as const;

function Signals({ checked }: { readonly checked: CheckedReceipt }): ReactNode {
  return (
    <dl className={styles.signals}>
      {checked.signals.map(({ name, title, meaning, value }) => (
        <div key={name}>
          <dt>
            {title} <code className="soft small">{name}</code>
          </dt>
          <dd className="stack-tight">
            <span className={styles.value}>
              <code title={value.toString()}>{shortNumber(value)}</code>
              <CopyButton text={value.toString()} label={`Copy the number ${name}`} />
            </span>
            <span className="soft">{meaning}</span>
          </dd>
        </div>
      ))}
    </dl>
  );
}

const ENDS = 8;

function shortNumber(value: bigint): string {
  const text = value.toString();
  return text.length <= 2 * ENDS + 1 ? text : `${text.slice(0, ENDS)}…${text.slice(-ENDS)}`;
}
