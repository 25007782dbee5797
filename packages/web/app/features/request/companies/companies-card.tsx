import type { JobWishes } from "@quorate/sdk";
import { type ReactNode, useState } from "react";
import { Amount, type ChosenCompany, useTrust } from "../../../connection/index.ts";
import { count } from "../../../lib/format.ts";
import { Card, Checkbox, ErrorNote, Note } from "../../../ui/index.ts";
import styles from "../request.module.css";
import type { TermsContext } from "../terms.ts";
import { spareWords } from "./panel.ts";
import { PublicHistory } from "./public-history.tsx";
import { needWords } from "./supply.ts";
import { useCompanies } from "./use-companies.ts";

/** Who may compute: with what they ask, and what went wrong with them. */
export function CompaniesCard({
  context,
  wishes,
  chosen,
  onChange,
}: {
  readonly context: TermsContext;
  readonly wishes: JobWishes;
  /** For this job; undefined where jobs share the trust list. */
  readonly chosen: readonly ChosenCompany[] | undefined;
  readonly onChange: ((chosen: readonly ChosenCompany[]) => void) | undefined;
}): ReactNode {
  const trust = useTrust();
  const { fitting, all, missing, panel } = useCompanies(context.supply, wishes, chosen);
  const [failure, setFailure] = useState<unknown>();
  const same = (a: string, b: string): boolean => a.toLowerCase() === b.toLowerCase();
  const isChosen = (provider: string): boolean => all.some((entry) => same(entry.provider, provider));
  const isTrusted = (provider: string): boolean => trust.policy.allow.some((entry) => same(entry.provider, provider));
  const { seats = 0 } = wishes;
  const more = panel === undefined ? [] : spareWords(panel, wishes);
  const toggle = (provider: `0x${string}`, name: string, isOn: boolean): void => {
    setFailure(undefined);
    if (onChange === undefined) {
      (isOn ? trust.allow(provider, name) : trust.forget(provider)).catch(setFailure);
      return;
    }
    const others = all.filter((entry) => !same(entry.provider, provider));
    onChange(isOn ? [...others, { provider, organization: name }] : others);
  };
  const remembered = all.length > 0 && all.every(({ provider }) => isTrusted(provider));
  const remember = async (isOn: boolean): Promise<void> => {
    for (const { provider, organization } of all) {
      await (isOn ? trust.allow(provider, organization) : trust.forget(provider));
    }
  };
  return (
    <Card title={`Choose ${seats} providers`}>
      <div className="stack">
        <p className="soft">
          They see your program and data, and nobody else does. Pick ones that wouldn't help each other cheat.
        </p>

        <ul className={styles.companies} aria-label="Providers that are online">
          {fitting.map(({ provider, name, price, needs }) => (
            <li key={provider}>
              <Checkbox
                isSelected={isChosen(provider)}
                isDisabled={!trust.isLoaded}
                onChange={(isOn) => toggle(provider, name, isOn)}
              >
                {name}
              </Checkbox>
              <PublicHistory provider={provider} />
              <span className="soft numeric">
                {price === undefined ? "price on request" : <Amount value={price} token={context.token} />}
              </span>
              {needs === undefined ? undefined : (
                <span className={`soft small ${styles.needs}`}>
                  It won't take the job with these settings.{" "}
                  {needs.length === 0
                    ? undefined
                    : `It would with: ${needs.map((need) => needWords(need, context)).join(", ")}.`}
                </span>
              )}
            </li>
          ))}
        </ul>
        {more.length === 0 ? undefined : (
          <Note>
            <p>{more.join(" ")}</p>
          </Note>
        )}
        {fitting.length < seats ? (
          <Note tone="warn">
            {fitting.length === 0 ? (
              <p>No provider online can run this for {context.symbol}.</p>
            ) : (
              <p>
                Only {count(fitting.length, "provider", "providers")} can run this right now. Others may join later.
              </p>
            )}
          </Note>
        ) : missing === seats ? undefined : missing > 0 ? (
          <p className="soft small">Choose {count(missing, "more provider", "more providers")}.</p>
        ) : onChange === undefined ? undefined : (
          <Checkbox isSelected={remembered} onChange={(isOn) => void remember(isOn).catch(setFailure)}>
            Choose them for my next jobs too
          </Checkbox>
        )}
        {failure === undefined ? undefined : <ErrorNote error={failure} />}
      </div>
    </Card>
  );
}
