import { consentRequestToJson } from "@quorate/proofs/internal";
import { type ReactNode, useMemo, useState } from "react";
import { explain } from "../../../lib/explain.ts";
import { toLinkPart } from "../../../lib/share.ts";
import { routes } from "../../../routes.ts";
import { ButtonLink, Card } from "../../../ui/index.ts";
import { TextOrFile } from "../parts.tsx";
import { readRequest } from "./read-request.ts";

/** Takes a consent request that didn't arrive as a link. */
export function Paste(): ReactNode {
  const [text, setText] = useState("");
  const read = useMemo(() => {
    if (text.trim() === "") return {};
    // The link of a check, for someone who answers with their own key.
    const secret = /^[^#]+\/consent\/([\w-]{22})(\?|$)/.exec(text.trim())?.[1];
    if (secret !== undefined) return { href: routes.answer(secret) };

    // A short link into another copy of the app.
    const [route] = /#\/(answer|consent)\/[\w-]{22}(\?\S*)?$/.exec(text.trim()) ?? [];
    if (route !== undefined) return { href: route };

    try {
      return { href: routes.consent(toLinkPart(consentRequestToJson(readRequest(text)))) };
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
        {read.href === undefined ? undefined : (
          <div className="row">
            <ButtonLink kind="primary" href={read.href}>
              See the question
            </ButtonLink>
          </div>
        )}
      </div>
    </Card>
  );
}
