import type { ReactNode } from "react";
import { getHints } from "./editor-hints.ts";

/** What a program in the editor can use. */
export default function HintList({ language }: { readonly language: string }): ReactNode {
  return (
    <ul className="stack-tight">
      {getHints(language).map(({ code, about }) => (
        <li key={code}>
          <code>{code}</code> <span className="soft">{about}</span>
        </li>
      ))}
    </ul>
  );
}
