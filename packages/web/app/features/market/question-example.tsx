import { EyeOff } from "lucide-react";
import { type ReactNode, useState } from "react";
import { formatNumber } from "../../lib/format.ts";
import { Button } from "../../ui/index.ts";
import styles from "./home.module.css";

const INCOME = 112_400n;
const BOUNDS = [100_000n, 150_000n];

/** Shows, with a made-up record, how little a question reveals. Nothing is proved here. */
export function QuestionExample(): ReactNode {
  const [bound, setBound] = useState<bigint>();
  return (
    <div className={styles.example}>
      <h3>Is the applicant's income high enough?</h3>
      <p className={styles.record}>
        Income on record:
        <EyeOff size={16} aria-hidden />
        <span className="soft">hidden from you</span>
      </p>
      <div className="row">
        {BOUNDS.map((each, index) => (
          <Button key={each} kind={index === 0 ? "primary" : "secondary"} onPress={() => setBound(each)}>
            At least {formatNumber(each, 0)}?
          </Button>
        ))}
      </div>
      <div role="status">
        {bound === undefined ? undefined : (
          <div className="stack-tight">
            <p>
              <strong>
                {INCOME >= bound
                  ? `Yes, it's at least ${formatNumber(bound, 0)}.`
                  : `No, it's below ${formatNumber(bound, 0)}.`}
              </strong>{" "}
              That's all you learn.
            </p>
            <p className="soft small">
              This record is made up, and nothing was proved here. A real question needs the person's consent each time,
              and its answer comes with a proof.
            </p>
          </div>
        )}
      </div>
    </div>
  );
}
