import { Component, type ReactNode } from "react";
import { ErrorNote, Note } from "../ui/index.ts";

type Props = { readonly children: ReactNode };
type State = { readonly error: unknown };

/** Shows an error in place of the page that threw it. React only supports this in class components. */
export class ErrorBoundary extends Component<Props, State> {
  override state: State = { error: undefined };

  static getDerivedStateFromError(error: unknown): State {
    return { error };
  }

  override componentDidCatch(): void {
    // Browsers cache a failed module import until the page is reloaded.
    if (!navigator.onLine) addEventListener("online", this.#reload);
  }

  override componentWillUnmount(): void {
    removeEventListener("online", this.#reload);
  }

  readonly #reload = (): void => location.reload();

  override render(): ReactNode {
    const { error } = this.state;
    if (error === undefined) return this.props.children;
    if (!navigator.onLine)
      return (
        <Note tone="warn">
          <p>You're offline. This page loads as soon as you're back online.</p>
        </Note>
      );
    return <ErrorNote error={error} onRetry={this.#reload} retryLabel="Load the page again" />;
  }
}
