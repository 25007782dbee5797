import type { CheckedCertificate } from "@quorate/sdk";
import { hasOrigins } from "@quorate/sdk/internal";
import { type ReactNode, useState } from "react";
import { Button, Note, TextField } from "../ui/index.ts";
import styles from "./certificate-view.module.css";

/** Where a certificate's data came from. If that wasn't checked, the reader can name another RPC endpoint. */
export default function OriginNote({
  checked: { origins, steps, shows, caveats, program, package: shown },
  endpoint,
  onCheck,
}: {
  readonly checked: CheckedCertificate;
  /** The one that the reader named last. */
  readonly endpoint: string;
  readonly onCheck: (endpoint: string) => void;
}): ReactNode {
  const [typed, setTyped] = useState(endpoint);
  const url = typed.trim();
  const partial = caveats.filter(({ id }) => id === "originPartial");
  const endpointField = (
    <div className={styles.screenOnly}>
      <TextField
        label="Another RPC endpoint"
        hint="Use one that you trust, not one from whoever sent you this certificate."
        value={typed}
        onChange={setTyped}
      />
      <div className="row">
        <Button
          isSmall
          isDisabled={url !== "" && !(/^https?:/i.test(url) && URL.canParse(url))}
          onPress={() => onCheck(url)}
        >
          Check again
        </Button>
      </div>
    </div>
  );
  // Only an archive endpoint can confirm that no transfer is missing.
  const isForHolders = program?.kind === "ready" && program.name === "holder-rewards";
  const isFromChain = origins?.some(({ origin }) => origin.kind !== "job");
  return (
    <section aria-label="Origin of the data">
      {origins === undefined ? (
        <Note tone="warn">
          <p>{steps.find(({ isOrigin }) => isOrigin)?.words}</p>
          {shows === "everything" && shown !== undefined && hasOrigins(shown.manifest) ? endpointField : undefined}
        </Note>
      ) : (
        <Note tone={partial.length === 0 ? "good" : "warn"}>
          {origins.map(({ origin, sentence, description }) => (
            <div key={origin.file}>
              <p>
                <strong>{sentence}</strong>
              </p>
              <p className="small">{description}</p>
            </div>
          ))}
          {partial.map(({ words }) => (
            <p key={words}>{words}</p>
          ))}
          {partial.length > 0 && isForHolders && isFromChain ? endpointField : undefined}
        </Note>
      )}
    </section>
  );
}
