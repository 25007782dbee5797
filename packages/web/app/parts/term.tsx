import type { ReactNode } from "react";
import { routes } from "../routes.ts";

/** A protocol term, linked to the glossary. Use it only in details, and the plain word elsewhere. */
export function Term({
  of,
  children,
}: {
  /** Heading of the glossary, as `no-result-fee`. */
  readonly of: string;
  readonly children: ReactNode;
}): ReactNode {
  return <a href={routes.help("glossary", of)}>{children}</a>;
}
