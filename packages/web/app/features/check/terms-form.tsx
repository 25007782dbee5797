import { drawChallenge, type IdentityDocument, type Receipt } from "@quorate/proofs/internal";
import { challengeFor } from "@quorate/receipt-check/internal";
import { type ReactNode, useState } from "react";
import { type Address, isAddressEqual, isHex } from "viem";
import { useNames } from "../../connection/index.ts";
import { Button, Card, Checkbox, CopyButton, Select, TextField } from "../../ui/index.ts";

/** The reader's requirements for a receipt. */
export type Terms = {
  readonly days: (typeof ages)[number]["id"];
  readonly papers: IdentityDocument;
  readonly challenge: string;
  readonly signature: string;
};

const ages = [
  { id: "1", label: "1 day" },
  { id: "7", label: "7 days" },
  { id: "30", label: "30 days" },
  { id: "365", label: "1 year" },
  { id: "36500", label: "Any age" },
] as const;

/** Whether the reader trusts the provider of the receipt. */
export function Trust({
  receipt: { provider },
  trusted,
  onChange,
}: {
  readonly receipt: Receipt;
  readonly trusted: readonly Address[];
  readonly onChange: (providers: readonly Address[]) => void;
}): ReactNode {
  const { name } = useNames()(provider);
  const others = trusted.filter((other) => !isAddressEqual(other, provider));
  return (
    <Card isPlain title="Do you trust the data provider?">
      <div className="stack-tight">
        <p className="soft">
          The receipt shows what the data provider has on record. It can't show that the record is true.
        </p>
        <Checkbox
          isSelected={others.length < trusted.length}
          onChange={(isOn) => onChange(isOn ? [...others, provider] : others)}
        >
          I trust the data provider <code className="small">{provider}</code>
        </Checkbox>
        {name === undefined ? undefined : (
          <p className="soft small">
            They call themselves “<bdi>{name}</bdi>”. Anyone can take any name, so compare the address with one that you
            got from them.
          </p>
        )}
      </div>
    </Card>
  );
}

/** A form for the reader's further requirements. */
export function TermsForm({
  terms,
  onChange,
  receipt,
}: {
  readonly terms: Terms;
  readonly onChange: (terms: Terms) => void;
  readonly receipt: Receipt;
}): ReactNode {
  const [party, setParty] = useState("");

  const getSignatureError = () => {
    if (terms.signature !== "" && !isHex(terms.signature.trim()))
      return "Paste the whole signature. It starts with 0x.";
    if (terms.signature !== "" && terms.challenge === "") return "Enter the phrase they signed.";
    return undefined;
  };

  return (
    <div className="stack-wide">
      <Select
        label="Accept answers up to this age"
        value={terms.days}
        onChange={(days) => onChange({ ...terms, days })}
        options={ages}
      />
      <div className="stack">
        <h3>Is the person in front of you the one who asked?</h3>
        <p className="soft">
          Anyone can copy a receipt. Make a phrase with your name in it, have them sign it on the page of their
          question, and paste the signature here.
        </p>
        <div className="row">
          <TextField label="Your name" value={party} onChange={setParty} />
          <Button
            isSmall
            isDisabled={party.trim() === ""}
            onPress={() =>
              onChange({ ...terms, challenge: drawChallenge(party.trim(), Math.floor(Date.now() / 1_000)) })
            }
          >
            Make a phrase
          </Button>
        </div>
        <TextField
          label="Phrase to sign"
          value={terms.challenge}
          onChange={(challenge) => onChange({ ...terms, challenge })}
        />
        {terms.challenge === "" ? undefined : (
          <p className="soft small">
            They sign: <code>{challengeFor(receipt, terms.challenge)}</code>{" "}
            <CopyButton text={challengeFor(receipt, terms.challenge)} label="Copy what they sign" />
          </p>
        )}
        <TextField
          label="Their signature"
          value={terms.signature}
          onChange={(signature) => onChange({ ...terms, signature })}
          placeholder="0x…"
          error={getSignatureError()}
        />
      </div>
    </div>
  );
}
