import { useEffect, useState } from 'preact/hooks';
import type { Subject } from './available-actions.ts';
import { fragmentOf, type Route, routeOf } from './route.ts';

/** Hook that returns the route in the URL, and a function that goes to another. An action never enters the URL. */
export function useRoute() {
  const [route, setRoute] = useState<Route | Subject>(() => routeOf(location.hash));
  useEffect(() => {
    const follow = () => setRoute(routeOf(location.hash));
    addEventListener('hashchange', follow);
    return () => removeEventListener('hashchange', follow);
  }, []);
  const go = (next: Route | Subject) => {
    if (fragmentOf(next) !== fragmentOf(routeOf(location.hash)))
      history.pushState(null, '', fragmentOf(next));
    setRoute(next);
  };
  return [route, go] as const;
}
