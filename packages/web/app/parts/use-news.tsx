import { Bell } from "lucide-react";
import { type ReactNode, useEffect, useState } from "react";
import { Button } from "../ui/index.ts";

/**
 * Announces the end of a wait in a background tab: in its title, and by a notification if the user allows it.
 *
 * @param state - Undefined before it has started.
 * @returns The tab's title, and the button that asks for notifications.
 */
export function useNews(
  name: string,
  state: "running" | "done" | "failed" | undefined,
): { readonly tab: string | undefined; readonly button: ReactNode } {
  const [permission, setPermission] = useState("Notification" in window ? Notification.permission : "denied");
  const isRunning = state === "running";
  const [wasRunning, setWasRunning] = useState(isRunning);
  if (isRunning && !wasRunning) setWasRunning(true);

  const failureWords = state === "failed" ? `No result: ${name}` : undefined;
  const endWords = state === "done" ? `✓ Done: ${name}` : failureWords;
  const news = wasRunning ? endWords : undefined;
  useEffect(() => {
    if (news === undefined || document.hasFocus() || permission !== "granted") return;
    try {
      const notification = new Notification(news, { icon: "./favicon.svg" });
      notification.onclick = () => {
        window.focus();
        notification.close();
      };
    } catch {
      // Some phones grant the permission, then refuse notifications from a page. The title still tells.
    }
  }, [news, permission]);
  return {
    tab: isRunning ? `… ${name}` : news,
    button:
      isRunning && permission === "default" ? (
        <Button isSmall kind="quiet" onPress={() => void Notification.requestPermission().then(setPermission)}>
          <Bell size={16} aria-hidden />
          Tell me when it's done
        </Button>
      ) : undefined,
  };
}
