import type { ReactNode } from "react";
import { Button as AriaButton, type ButtonProps as AriaButtonProps } from "react-aria-components";
import styles from "./button.module.css";

/** Use one `primary` button per view, and `danger` for destructive actions. */
export type ButtonKind = "primary" | "secondary" | "quiet" | "danger";

/** A button. If it's disabled, say why next to it. */
export function Button({
  kind = "secondary",
  isSmall = false,
  ...props
}: Omit<AriaButtonProps, "className" | "style"> & {
  readonly kind?: ButtonKind;
  readonly isSmall?: boolean;
}): ReactNode {
  return <AriaButton {...props} className={getClassName(kind, isSmall)} />;
}

/** A link styled as a button. */
export function ButtonLink({
  kind = "secondary",
  isSmall = false,
  href,
  children,
}: {
  readonly kind?: ButtonKind;
  readonly isSmall?: boolean;
  readonly href: string;
  readonly children: ReactNode;
}): ReactNode {
  return (
    <a className={getClassName(kind, isSmall)} href={href}>
      {children}
    </a>
  );
}

function getClassName(kind: ButtonKind, isSmall: boolean): string {
  return [styles.button, styles[kind], isSmall ? styles.small : ""].join(" ");
}
