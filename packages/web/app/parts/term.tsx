import type { ReactNode } from "react";
import { routes } from "../routes.ts";

/** A word of the protocol, with the way to what it means. For details: everywhere else the plain word stands. */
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
