// Lets the theme search in pages that were opened from the disk. hooks.py puts __index and __worker before this.
var __search = { index: Promise.resolve(__index) };

Worker = class extends Worker {
    constructor() {
        super(URL.createObjectURL(new Blob([__worker])));
    }

    // The theme searches for each word as a prefix, so the small words of a question would match most pages.
    postMessage(message) {
        const small = /(^|\s)((a|an|the|how|what|which|where|can|do|does|i|is|my|of|to|for|in|on|have)\*?\s+)+/gi;
        super.postMessage(typeof message.data === 'string' ? { ...message, data: message.data.replace(small, '$1') } : message);
    }
};
