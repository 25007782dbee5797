import { consentRequestToJson } from "@quorate/proofs";
import { type ReactNode, useMemo, useState } from "react";
import { explain } from "../../../lib/explain.ts";
import { toLinkPart } from "../../../lib/share.ts";
import { routes } from "../../../routes.ts";
import { ButtonLink, Card } from "../../../ui/index.ts";
import { TextOrFile } from "../parts.tsx";
import { readRequest } from "./read-request.ts";

/** A request that did not come as a link. */
export function Paste(): ReactNode {
  const [text, setText] = useState("");
  const read = useMemo(() => {
    if (text.trim() === "") return {};
    try {
      return { part: toLinkPart(consentRequestToJson(readRequest(text))) };
    } catch (error) {
      return { problem: explain(error).message };
    }
  }, [text]);
  return (
    <Card isPlain>
      <div className="stack">
        <TextOrFile
          label="Link or text"
          hint="Paste what they sent you."
          value={text}
          onChange={setText}
          error={read.problem}
        />
        {read.part === undefined ? undefined : (
          <div className="row">
            <ButtonLink kind="primary" href={routes.consent(read.part)}>
              See the question
            </ButtonLink>
          </div>
        )}
      </div>
    </Card>
  );
}
