// Whether the sheet that connects a model is open.

export const modelOffer = $state({ isOpen: false });
