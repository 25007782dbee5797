import { withoutSpaces } from "@quorate/core/internal";
import { type ReactNode, useState } from "react";
import { type Address, isAddressEqual } from "viem";
import { useSubjectDomains } from "../../../connection/subject.ts";
import { Button, ErrorNote, Note, TextField, Wait } from "../../../ui/index.ts";
import { useDataset } from "../use-dataset.ts";

/** Adds a data provider by URL and account. The account must come from a trusted source, since a URL proves nothing. */
export function AddProvider({ onAdded }: { readonly onAdded: (provider: string) => void }): ReactNode {
  const { remember } = useSubjectDomains();
  const [url, setUrl] = useState("");
  const [provider, setProvider] = useState("");
  const [asked, setAsked] = useState("");
  const dataset = useDataset(asked);
  const isAddress = /^0x[0-9a-fA-F]{40}$/.test(provider);
  const other =
    dataset.data !== undefined && isAddress && !isAddressEqual(dataset.data.provider, provider as Address)
      ? dataset.data.provider
      : undefined;
  return (
    <div className="stack">
      <div className="grid-2">
        <TextField
          label="Account of the data provider"
          hint="Take it from somewhere you trust, such as a letter. A web address alone proves nothing."
          value={provider}
          onChange={(text) => setProvider(withoutSpaces(text))}
          placeholder="0x…"
        />
        <TextField label="Web address" value={url} onChange={setUrl} inputMode="url" placeholder="https://…" />
      </div>
      <div className="row">
        <Button isDisabled={!isAddress || url.trim() === "" || dataset.isFetching} onPress={() => setAsked(url.trim())}>
          Look it up
        </Button>
        {!isAddress && provider !== "" ? (
          <span className="soft small">An account is 0x and 40 hexadecimal characters.</span>
        ) : undefined}
      </div>
      {dataset.isFetching ? <Wait>Connecting to {asked}</Wait> : undefined}
      {dataset.error === null || asked === "" ? undefined : <ErrorNote error={dataset.error} />}
      {other === undefined ? undefined : (
        <Note tone="bad">
          <p>
            {asked} belongs to <code>{other}</code>, not to the account you entered. Ask the data provider which is
            right.
          </p>
        </Note>
      )}
      {dataset.data === undefined || other !== undefined || !isAddress ? undefined : (
        <Note tone="good">
          <p>That's the right data provider. It has “{dataset.data.definition.name}”.</p>
          <Button
            isSmall
            onPress={() => {
              void remember({ provider: provider as Address, url: asked }).then(() => onAdded(provider.toLowerCase()));
            }}
          >
            Use this data provider
          </Button>
        </Note>
      )}
    </div>
  );
}
