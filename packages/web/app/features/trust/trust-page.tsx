import { decodeText, withoutSpaces } from "@quorate/core";
import { parseTrustPolicy, planReplication, type TrustPolicy } from "@quorate/sdk";
import { type ReactNode, useEffect, useMemo, useState } from "react";
import { AddressName, trustToJson, useProfiles, useSession, useTrust } from "../../connection/index.ts";
import { saveText } from "../../lib/save.ts";
import { readShared } from "../../lib/share.ts";
import { useChainTime } from "../../market/index.ts";
import { isOnline } from "../../parts/online.ts";
import {
  Button,
  Card,
  Checkbox,
  Choices,
  Disclosure,
  Empty,
  ErrorNote,
  FileDrop,
  Note,
  Page,
  TextField,
  Wait,
} from "../../ui/index.ts";
import { draftOf, emptyEntry, judgeDraft, planWords, policyWords, type TrustDraft } from "./draft.ts";
import styles from "./trust.module.css";

/** Whom the visitor trusts with its data and with a vote. */
export default function TrustPage(): ReactNode {
  const { isLoaded, policy } = useTrust();

  return (
    <Page
      title="Who you trust"
      lead="Every provider in your job can read its data. Choose which ones may. Your list stays in this browser."
    >
      {isLoaded ? <Editor key={JSON.stringify(trustToJson(policy))} policy={policy} /> : <Wait>Reading your list</Wait>}
    </Page>
  );
}

function Editor({ policy }: { readonly policy: TrustPolicy }): ReactNode {
  const { save, history } = useTrust();
  const { tokens } = useSession().network;
  const before = useMemo(() => draftOf(policy, tokens), [policy, tokens]);
  const [draft, setDraft] = useState<TrustDraft>(before);
  const [error, setError] = useState<unknown>();
  const change = (changes: Partial<TrustDraft>): void => setDraft({ ...draft, ...changes });
  const judged = judgeDraft(draft, policy);
  const isChanged = JSON.stringify(draft) !== JSON.stringify(before);
  const seatsNobody = judged.policy?.accept === "allow-list" && judged.policy.allow.length === 0;
  const plan = judged.policy === undefined || seatsNobody ? undefined : planReplication(history, judged.policy);
  useEffect(() => {
    if (!isChanged) return;
    const warn = (event: BeforeUnloadEvent): void => event.preventDefault();
    addEventListener("beforeunload", warn);
    return () => removeEventListener("beforeunload", warn);
  }, [isChanged]);
  const store = (next: unknown): void => {
    setError(undefined);
    save(next).catch(setError);
  };
  return (
    <>
      {judged.policy === undefined ? (
        <Note tone="bad">
          <p>{judged.error}</p>
        </Note>
      ) : (
        <Note>
          <p>
            <strong>{policyWords(judged.policy)}</strong>
          </p>
          {plan === undefined ? undefined : <p>{planWords(plan)}</p>}
        </Note>
      )}
      <Card title="Who may run your jobs">
        <Choices
          label="Accept offers from"
          value={draft.accept}
          onChange={(accept) => change({ accept })}
          options={[
            {
              id: "allow-list",
              title: "My list only",
              note: "The safe choice: you know everybody who reads your data.",
            },
            {
              id: "history",
              title: "Also good track records",
              note: "Strangers that have agreed with providers you know.",
            },
            {
              id: "anyone",
              title: "Anyone",
              note: "For data that may be public. One person could be behind every provider.",
            },
          ]}
        />
      </Card>
      <AllowList draft={draft} onChange={change} />
      <DenyList draft={draft} onChange={change} />
      <Disclosure title="Advanced">
        <div className="stack-wide">
          <Numbers draft={draft} onChange={change} />
          <Files policy={policy} onImport={store} />
        </div>
      </Disclosure>
      <div className={styles.bar} data-changed={isChanged}>
        <div className="row">
          <Button
            kind="primary"
            isDisabled={!isChanged || judged.policy === undefined}
            onPress={() => store(judged.policy)}
          >
            Save
          </Button>
          <Button isDisabled={!isChanged} onPress={() => setDraft(before)}>
            Undo changes
          </Button>
          <span className="soft small" role="status">
            {judged.policy === undefined
              ? "Fix the problem above first."
              : isChanged
                ? "Not saved yet."
                : "Saved in this browser."}
          </span>
        </div>
        {error ? <ErrorNote error={error} /> : undefined}
      </div>
    </>
  );
}

type Part = { readonly draft: TrustDraft; readonly onChange: (changes: Partial<TrustDraft>) => void };

function AllowList({ draft, onChange }: Part): ReactNode {
  const { profiles } = useProfiles();
  useChainTime("calm");
  const { allow, deny } = draft;
  const listed = new Set([...allow, ...deny].map(({ provider }) => withoutSpaces(provider).toLowerCase()));
  const suggested = [...profiles.values()].filter(
    (record) => isOnline(record, Date.now() / 1000) && !listed.has(record.profile.provider.toLowerCase()),
  );
  const set = (index: number, entry: Partial<TrustDraft["allow"][number]>): void =>
    onChange({ allow: allow.map((old, at) => (at === index ? { ...old, ...entry } : old)) });
  return (
    <Card title="Trusted providers">
      <div className="stack">
        {allow.length === 0 ? <Empty>Your list is empty.</Empty> : undefined}
        {allow.map(({ provider, organization, agents, note }, index) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: entries have no other identity while they are typed
          <fieldset key={index} className={styles.entry}>
            <legend className="visually-hidden">Trusted provider {index + 1}</legend>
            <TextField
              label="Account"
              value={provider}
              onChange={(value) => set(index, { provider: value })}
              placeholder="0x…"
            />
            <TextField
              label="Provider name"
              value={organization}
              onChange={(value) => set(index, { organization: value })}
            />
            <TextField
              label="Keys that sign for it"
              value={agents}
              onChange={(value) => set(index, { agents: value })}
              placeholder="Those it authorized on chain"
            />
            <TextField label="Note" value={note} onChange={(value) => set(index, { note: value })} />
            <Button
              isSmall
              aria-label={`Remove trusted provider ${index + 1}`}
              onPress={() => onChange({ allow: allow.filter((_, at) => at !== index) })}
            >
              Remove
            </Button>
          </fieldset>
        ))}
        <div>
          <Button isSmall onPress={() => onChange({ allow: [...allow, emptyEntry] })}>
            Add a provider
          </Button>
        </div>
        {suggested.length === 0 ? undefined : (
          <section className="stack-tight" aria-label="Online and not on your list">
            <h3>Online and not on your list</h3>
            <ul className="stack-tight">
              {suggested.map(({ profile }) => (
                <li key={profile.provider} className="row-apart">
                  <AddressName address={profile.provider} />
                  <Button
                    isSmall
                    aria-label={`Add ${profile.body.name}`}
                    onPress={() =>
                      onChange({
                        allow: [
                          ...allow,
                          { ...emptyEntry, provider: profile.provider, organization: profile.body.name },
                        ],
                      })
                    }
                  >
                    Add
                  </Button>
                </li>
              ))}
            </ul>
            <p className="soft small">
              Anyone can pick any name. Check the account against a contract or the provider's website first.
            </p>
          </section>
        )}
      </div>
    </Card>
  );
}

function DenyList({ draft: { deny }, onChange }: Part): ReactNode {
  const set = (index: number, entry: Partial<TrustDraft["deny"][number]>): void =>
    onChange({ deny: deny.map((old, at) => (at === index ? { ...old, ...entry } : old)) });
  return (
    <Card title="Blocked providers">
      <div className="stack">
        {deny.length === 0 ? <p className="soft">Nobody. This list beats every other rule.</p> : undefined}
        {deny.map(({ provider, reason }, index) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: entries have no other identity while they are typed
          <fieldset key={index} className={styles.entry}>
            <legend className="visually-hidden">Blocked provider {index + 1}</legend>
            <TextField
              label="Account"
              value={provider}
              onChange={(value) => set(index, { provider: value })}
              placeholder="0x…"
            />
            <TextField label="Reason" value={reason} onChange={(value) => set(index, { reason: value })} />
            <Button
              isSmall
              aria-label={`Remove blocked provider ${index + 1}`}
              onPress={() => onChange({ deny: deny.filter((_, at) => at !== index) })}
            >
              Remove
            </Button>
          </fieldset>
        ))}
        <div>
          <Button isSmall onPress={() => onChange({ deny: [...deny, { provider: "", reason: "" }] })}>
            Block a provider
          </Button>
        </div>
      </div>
    </Card>
  );
}

function Numbers({ draft, onChange }: Part): ReactNode {
  type Key = { [K in keyof TrustDraft]: TrustDraft[K] extends string ? K : never }[keyof TrustDraft];
  const field = (
    key: Exclude<Key, "accept">,
    label: string,
    more: { hint?: string; unit?: string } = {},
  ): ReactNode => (
    <TextField
      label={label}
      value={draft[key]}
      onChange={(value) => onChange({ [key]: value })}
      inputMode="decimal"
      {...more}
    />
  );
  return (
    <>
      {draft.accept === "history" ? (
        <Card title="What counts as a good track record">
          <div className="stack">
            <div className="grid-2">
              {field("leastAligned", "Minimum right answers")}
              {field("mostFaults", "Maximum wrong answers")}
              {field("mostMissed", "Late or declined, at most", { unit: "% of its jobs" })}
              {field("leastKnownCoPanelists", "Minimum trusted providers in the same job", {
                hint: "A stranger's job counts only if this many providers on your list gave the same answer.",
              })}
            </div>
            <TextField
              label="Customers whose jobs always count"
              value={draft.knownRequesters}
              onChange={(knownRequesters) => onChange({ knownRequesters })}
              rows={2}
              hint="One account per line. Your own jobs always count."
            />
          </div>
        </Card>
      ) : undefined}
      <Card title="Limits for each job">
        <div className="stack">
          <Checkbox
            isSelected={draft.onePlacePerOrganization}
            onChange={(onePlacePerOrganization) => onChange({ onePlacePerOrganization })}
          >
            Use only one account per provider
          </Checkbox>
          <div className="grid-2">
            {draft.limits.flatMap((limits, n) =>
              (["leastBond", "highestPrice"] as const).map((key) => (
                <TextField
                  key={limits.token.address + key}
                  label={
                    key === "leastBond"
                      ? `Minimum bond in ${limits.token.symbol}`
                      : `Maximum price in ${limits.token.symbol}`
                  }
                  hint="Per provider. Leave it empty for no limit."
                  inputMode="decimal"
                  value={limits[key]}
                  onChange={(value) => onChange({ limits: draft.limits.with(n, { ...limits, [key]: value }) })}
                />
              )),
            )}
            {field("target", "Minimum chance of a result", { unit: "%" })}
            {field("leastSeats", "Fewest providers")}
            {field("mostSeats", "Most providers")}
            {field("mostSpares", "Most spare providers")}
          </div>
        </div>
      </Card>
    </>
  );
}

function Files({
  policy,
  onImport,
}: {
  readonly policy: TrustPolicy;
  readonly onImport: (policy: unknown) => void;
}): ReactNode {
  const [error, setError] = useState<unknown>();
  const [found, setFound] = useState<TrustPolicy>();
  const read = async (file: File): Promise<void> => {
    setError(undefined);
    setFound(undefined);
    try {
      setFound(parseTrustPolicy(readShared(decodeText(new Uint8Array(await file.arrayBuffer())), "a trust policy")));
    } catch (thrown) {
      setError(thrown);
    }
  };
  return (
    <Card title="As a file">
      <div className="stack">
        <p className="soft">The same trust.json that the command line reads.</p>
        <div>
          <Button
            isSmall
            onPress={() => saveText("trust.json", `${JSON.stringify(trustToJson(policy), undefined, 2)}\n`)}
          >
            Export trust.json
          </Button>
        </div>
        <FileDrop
          label="Drop a trust.json here"
          button="Choose a file"
          accept={[".json", "application/json"]}
          onFiles={([file]) => {
            if (file !== undefined) void read(file);
          }}
        />
        {error ? <ErrorNote error={error} /> : undefined}
        {found === undefined ? undefined : (
          <Note tone="warn">
            <p>{policyWords(found)} This replaces your saved list.</p>
            <Button isSmall onPress={() => onImport(found)}>
              Use this file
            </Button>
          </Note>
        )}
      </div>
    </Card>
  );
}
