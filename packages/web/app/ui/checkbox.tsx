// Apart from the other fields, so that a page with only a checkbox doesn't load their code.
import { Check } from "lucide-react";
import type { ReactNode } from "react";
import { Checkbox as AriaCheckbox } from "react-aria-components";
import styles from "./field.module.css";

/** A checkbox with its label. */
export function Checkbox({
  children,
  isSelected,
  onChange,
  isDisabled = false,
}: {
  readonly children: ReactNode;
  readonly isSelected: boolean;
  readonly onChange: (isSelected: boolean) => void;
  readonly isDisabled?: boolean;
}): ReactNode {
  return (
    <AriaCheckbox className={styles.check ?? ""} isSelected={isSelected} onChange={onChange} isDisabled={isDisabled}>
      {({ isSelected: isOn }) => (
        <>
          <span className={styles.box} aria-hidden="true">
            {isOn ? <Check size={14} strokeWidth={3} /> : undefined}
          </span>
          <span>{children}</span>
        </>
      )}
    </AriaCheckbox>
  );
}
