// A page whose user changes, with the token function written as most people write it: inline. With ?keyed, the change remounts the elements.
import { Checkout, SeatMap, Tickets } from '@usherhq/usher/react';
import { StrictMode, useState } from 'react';
import { createRoot } from 'react-dom/client';

const sale = { server: 'http://127.0.0.1:8080', event: 'metalist:2030-05-01:19:30' };

function Page() {
  const [user, logIn] = useState('rita');
  return (
    <main>
      <h1>Hello, {user}</h1>
      <button onClick={() => logIn('sam')}>Log in as Sam</button>
      <div key={location.search.includes('keyed') ? user : undefined}>
        <SeatMap {...sale} token={async () => (await fetch(`/token?user=${user}`)).text()} />
        <Checkout {...sale} />
        <Tickets {...sale} />
      </div>
    </main>
  );
}

createRoot(document.getElementById('root')!).render(<StrictMode><Page /></StrictMode>);
