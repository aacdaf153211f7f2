import { argumentAt, type Command } from './context.ts';

export const messages: Command = {
  name: 'messages',
  help: 'messages on|off : also shows what is sent, except heartbeats',
  run(context, words) {
    context.showMessages = argumentAt(words, 0, 'on or off') === 'on';
  },
};
