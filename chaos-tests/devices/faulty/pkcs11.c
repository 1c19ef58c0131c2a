// A PKCS#11 module that passes everything on to the one that RAFTKMS_FAULTY_MODULE names, and fails as the first word in the file
// RAFTKMS_FAULT says. The file is read at each signature and each search for a token:
//   hang     signs as soon as the file is another
//   late     signs after 1.2 s
//   wrong    changes one bit of the signature
//   dead     has no device
//   forgets  ends all sessions, once
//   short    signs at most 4,096 bytes
#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

typedef unsigned long word;
typedef void (*function)();
// Gives a function of the real module the type of the function that wraps it.
#define REAL(place, wrapper) ((typeof(&wrapper))real->functions[place])

// A function list is its version, in a word, and then the functions. These are their places.
enum { GET_SLOT_LIST = 4, CLOSE_ALL_SESSIONS = 14, GET_SESSION_INFO = 15, SIGN_INIT = 42, SIGN = 43, FUNCTIONS = 68 };
enum { DATA_LEN_RANGE = 0x21, DEVICE_REMOVED = 0x32 };

struct list { word version; function functions[FUNCTIONS]; };

static struct list *real;
static struct list faulty;

static int fault(const char *name) {
  char word_found[16] = "";
  const char *path = getenv("RAFTKMS_FAULT");
  FILE *file = path ? fopen(path, "r") : NULL;
  if (file) {
    if (fscanf(file, "%15s", word_found) != 1) word_found[0] = 0;
    fclose(file);
  }
  return !strcmp(word_found, name);
}

static word get_slot_list(unsigned char present, word *slots, word *count) {
  if (!fault("dead")) return REAL(GET_SLOT_LIST, get_slot_list)(present, slots, count);
  *count = 0;
  return 0;
}

static word sign_init(word session, void *mechanism, word key) {
  static int forgot;
  word info[4];
  if (fault("dead")) return DEVICE_REMOVED;
  if (!fault("forgets")) {
    forgot = 0;
  } else if (!forgot && ((word (*)(word, word *))real->functions[GET_SESSION_INFO])(session, info) == 0) {
    forgot = 1;
    ((word (*)(word))real->functions[CLOSE_ALL_SESSIONS])(info[0]);
  }
  return REAL(SIGN_INIT, sign_init)(session, mechanism, key);
}

static word sign(word session, unsigned char *text, word length, unsigned char *signature, word *room) {
  while (fault("hang")) usleep(100000);
  if (fault("late")) usleep(1200000);
  if (length > 4096 && fault("short")) return DATA_LEN_RANGE;
  word code = REAL(SIGN, sign)(session, text, length, signature, room);
  if (code == 0 && fault("wrong")) signature[0] ^= 1;
  return code;
}

word C_GetFunctionList(struct list **found) {
  void *module = dlopen(getenv("RAFTKMS_FAULTY_MODULE"), RTLD_NOW);
  if (!module) {
    fprintf(stderr, "%s\n", dlerror());
    return DEVICE_REMOVED;
  }
  word code = ((word (*)(struct list **))dlsym(module, "C_GetFunctionList"))(&real);
  if (code) return code;
  faulty = *real;
  faulty.functions[GET_SLOT_LIST] = (function)get_slot_list;
  faulty.functions[SIGN_INIT] = (function)sign_init;
  faulty.functions[SIGN] = (function)sign;
  *found = &faulty;
  return 0;
}
